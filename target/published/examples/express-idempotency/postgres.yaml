name: express-postgres
start:
  command: [node, server.js]   # npm ci
  env: {STORE: postgres}
  ready: /healthz
  replicas: 2
schema: {file: schema.sql}
request:
  path: /orders
  body: '{"item": "{{choice:book|lamp}}", "quantity": {{number:1-9}}}'
other_body: '{"item": "piano", "quantity": 1}'
slow_body: '{"item": "slow", "quantity": 1}'
refused_body: '{"item": "gold", "quantity": 1}'
failing_body: '{"item": "bomb", "quantity": 1}'
key: {format: uuid4}
users:
  - {name: ann, headers: {Authorization: Bearer ann}}
  - {name: ben, headers: {Authorization: Bearer ben}}
# What the library documents, or does where its documentation says nothing. target/published/examples/README.md says which is which.
contract:
  profile: stripe
  replay: {does: replays, marker: none}
  mismatch: {does: refuses, status: [417]}
  mismatch_in_flight: {does: refuses, status: [409, 417]}   # 409 from our adapter, if both find no resource
  after_4xx: {does: executes}
  after_5xx: {does: executes}
  malformed_key: {does: anything}
  other_user: {does: replays}
recovers_within: 5s
evidence:
  executions: SELECT id, idem_key AS key, item, quantity FROM orders
