version: 6
name: shop
start:
  command: [node, server.js]   # npm ci
  ready: /healthz
schema: {file: schema.sql}
request:
  path: /orders
  body: '{"item": "{{choice:book|lamp|cup|hat|bag|map|toy|pen}}", "quantity": {{number:1-9}}}'
other_body: '{"item": "piano", "quantity": 1}'
other_requests: [{path: /gifts}, {query: wrapped=yes}]
refused_body: '{"item": "piano", "quantity": 2000000}'
key: {format: opaque}
users:
  - {name: ann, headers: {Authorization: Bearer ann}}
  - {name: ben, headers: {Authorization: Bearer ben}}
contract:
  profile: ietf
  replay: {does: replays}
  respelled: {does: replays}
  after_4xx: {does: replays}
  after_5xx: {does: executes}
lock_lifetime: 2s
calls:
  PAYMENT_URL:
    answers: [{request: POST /v1/charges, status: 201, body: '{"id": "{{unique}}"}'}]
    once: [POST /v1/charges]
