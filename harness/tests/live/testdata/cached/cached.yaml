name: payments
start:
  command: [./cached]
  env: {CLAIM: add}
schema:
  sql: CREATE TABLE payments (id bigserial PRIMARY KEY, key text NOT NULL)
stores:
  CACHE: {command: [memcached, -u, nobody, -l, 127.0.0.1, -p, "{{port}}"]}
request: {path: /payments, body: '{"amount": 10}'}
contract:
  profile: ietf
  replay: {does: refuses, status: [409]}
  in_flight: {does: refuses, status: [409]}
evidence: {executions: SELECT key FROM payments}
