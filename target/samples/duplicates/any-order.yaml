version: 6
start: {command: [node, server.js], env: {WEBHOOK_SECRET: example-secret}}
schema: {file: schema.sql}
webhook: {sender: stripe, secret: example-secret}
any_order: true
endpoints:
  older:
    path: /webhooks/stripe
    body: {type: customer.subscription.updated, data: {object: {id: sub_1, plan: basic, revision: 1}}}
  newer:
    path: /webhooks/stripe
    body: {type: customer.subscription.updated, data: {object: {id: sub_1, plan: pro, revision: 2}}}
