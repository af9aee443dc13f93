version: 6
start: {command: [node, server.js], env: {WEBHOOK_SECRET: example-secret}}
schema: {file: schema.sql}
request: {path: /refunds, body: {charge: "ch_{{unique}}", amount: 500}}
calls:
  STRIPE_URL:
    simulate: stripe
    webhooks: [{path: /webhooks/stripe, signature: {secret: example-secret}, events: [refund.created]}]
