version: 6
start: {command: [node, server.js], env: {WEBHOOK_SECRET: example-secret}}
schema: {file: schema.sql}
webhook: {sender: stripe, secret: example-secret}
request:
  path: /webhooks/stripe
  body: {type: invoice.paid, data: {object: {id: "in_{{unique}}"}}}
