version: 6
name: shop-gifts
start:
  command: [node, server.js]   # npm ci
  ready: /healthz
schema: {file: schema.sql}
request:
  path: /gifts
  body: '{"item": "{{choice:book|lamp}}", "quantity": {{number:1-9}}}'
other_body: '{"item": "piano", "quantity": 1}'
key: {in: body, name: key, format: opaque}
auth: {Authorization: Bearer ann}
contract: {profile: ietf}
lock_lifetime: 2s
calls:
  PAYMENT_URL:
    answers: [{request: POST /v1/charges, status: 201, body: '{"id": "{{unique}}"}'}]
    once: [POST /v1/charges]
