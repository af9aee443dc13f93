version: 6
name: shop-late
start:
  command: [node, server.js]   # npm ci
  ready: /healthz
schema: {file: schema.sql}
request:
  path: /orders
  body: '{"item": "{{choice:book|lamp}}", "quantity": {{number:1-9}}}'
key: {format: opaque}
auth: {Authorization: Bearer ann}
contract: {profile: ietf}
lock_lifetime: 2s
effects_within: 500ms
calls:
  PAYMENT_URL:
    answers: [{request: POST /v1/charges, status: 201, body: '{"id": "{{unique}}"}'}]
    once: [POST /v1/charges]
