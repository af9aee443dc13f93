version: 6
start: {command: [node, server.js]}
companions: [{name: cron, command: [node, server.js, send-receipts], every: 200ms}]
schema: {file: schema.sql}
key: {in: none}
request: {path: /receipts/later, body: {to: "{{unique}}@example.test"}}
mail: {env: SMTP_URL, may_be: lost}
effects_within: 2s
