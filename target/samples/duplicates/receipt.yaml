version: 6
start: {command: [node, server.js]}
schema: {file: schema.sql}
key: {in: none}
request: {path: /receipts, body: {to: "{{unique}}@example.test"}}
mail: {env: SMTP_URL, may_be: lost}
