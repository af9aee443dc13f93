name: outside
start:
  command: [./outside]
  env: {CALL: with-key}
schema:
  sql: CREATE TABLE orders (key text, "user" text, receipt text PRIMARY KEY)
users: [{name: ann, headers: {Authorization: ann}}, {name: ben, headers: {Authorization: ben}}]
request: {path: /orders, body: '{"amount": 5}'}
evidence:
  executions: SELECT key, "user" FROM orders
calls: {BANK_URL: {answers: [{request: POST /v1/charges, status: 201, body: '{{unique}}'}], once: [POST /v1/charges]}}
