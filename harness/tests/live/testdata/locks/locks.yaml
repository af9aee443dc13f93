name: payments
start:
  command: [./locks]
  env: {CLAIM: constraint}
schema:
  sql: CREATE TABLE payments (id bigserial PRIMARY KEY, key text NOT NULL, amount int NOT NULL, once text UNIQUE)
redis: {address_env: REDIS_ADDR}
request: {path: /payments, body: '{"amount": 10}'}
evidence: {executions: SELECT key FROM payments}
