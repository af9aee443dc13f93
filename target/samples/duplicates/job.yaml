version: 6
start: {command: [node, server.js], env: {JOB_EVERY_MS: 200}}
schema: {file: schema.sql}
key: {in: none}
request: {path: /receipts/later, body: {to: "{{unique}}@example.test"}}
mail: {env: SMTP_URL, may_be: lost}
effects_within: 1s
