name: fiber-shared-storage
start:
  command: [./orders]   # go build -o orders .
  env: {SETUP: shared-storage}
  ready: /healthz
  replicas: 2
schema: {file: schema.sql}
redis: {env: REDIS_URL}
request:
  path: /orders
  body: '{"item": "{{choice:book|lamp}}", "quantity": {{number:1-9}}}'
other_body: '{"item": "piano", "quantity": 1}'
slow_body: '{"item": "slow", "quantity": 1}'
refused_body: '{"item": "gold", "quantity": 1}'
failing_body: '{"item": "bomb", "quantity": 1}'
key: {header: X-Idempotency-Key, format: uuid4}
users:
  - {name: ann, headers: {Authorization: Bearer ann}}
  - {name: ben, headers: {Authorization: Bearer ben}}
# What the middleware documents, or does where its documentation says nothing. target/published/examples/README.md says which is which.
contract:
  profile: ietf
  in_flight: {does: waits}
  mismatch: {does: replays}
  mismatch_in_flight: {does: waits}
  after_5xx: {does: executes}
  missing_key: {does: executes}
  store_down: {does: anything}   # the keys are not in this store
  other_user: {does: replays}
recovers_within: 5s
evidence:
  executions: SELECT id, idem_key AS key, item, quantity FROM orders
