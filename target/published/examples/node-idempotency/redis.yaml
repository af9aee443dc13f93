name: node-idempotency-redis
start:
  command: [node, server.js]   # npm ci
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
key: {format: uuid4}
users:
  - {name: ann, headers: {Authorization: Bearer ann}}
  - {name: ben, headers: {Authorization: Bearer ben}}
# What the library documents, or does where its documentation says nothing. target/published/examples/README.md says which is which.
contract:
  profile: ietf
  replay: {does: replays, marker: "Idempotency-Replayed: true"}   # our handler sets it
  store_down: {does: anything}                                   # the keys are in Redis, not in this store
  missing_key: {does: executes}
  malformed_key: {does: anything}
  other_user: {does: replays}
  respelled: {does: anything}                                    # members in another order make another request
recovers_within: 5s
evidence:
  executions: SELECT id, idem_key AS key, item, quantity FROM orders
