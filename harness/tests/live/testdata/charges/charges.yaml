name: charges
start:
  command: [./charges]
  env: {ORDER: intent-first}
schema:
  sql: CREATE TABLE payments (key text PRIMARY KEY, charge text)
request: {path: /payments, body: '{"amount": 5}'}
evidence:
  executions: SELECT key FROM payments WHERE charge IS NOT NULL
  provider: {env: PROVIDER_URL}
