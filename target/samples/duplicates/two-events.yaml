version: 6
start: {command: [node, server.js], env: {WEBHOOK_SECRET: example-secret}}
schema: {file: schema.sql}
webhook: {sender: stripe, secret: example-secret}
key: {shared: true}
endpoints:
  session:
    path: /webhooks/stripe
    body: {id: "a_{{key}}", type: checkout.session.completed, data: {object: {invoice: "{{key}}"}}}
  invoice:
    path: /webhooks/stripe
    body: {id: "b_{{key}}", type: invoice.paid, data: {object: {id: "{{key}}"}}}
