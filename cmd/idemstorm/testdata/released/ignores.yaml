name: node-orders
start:
  command: [node, server.js]
  env: {CLAIM: ignore}
  ready: /healthz
schema:
  sql: |
    CREATE TABLE orders (id bigserial PRIMARY KEY, idem_key text NOT NULL, item text, quantity int);
    CREATE TABLE claims (idem_key text PRIMARY KEY, request text NOT NULL, order_id bigint);
request:
  path: /orders
  body: '{"item": "{{choice:book|lamp}}", "quantity": {{number:1-9}}}'
other_body: '{"item": "piano", "quantity": 1}'
contract:
  profile: adr0138
  mismatch: {does: refuses, status: [422], code: the key belongs to another order}
  mismatch_in_flight: {does: waits}
  in_flight: {does: waits}
  missing_key: {does: refuses, status: [400]}
evidence:
  executions: SELECT id, idem_key AS key, item, quantity FROM orders
