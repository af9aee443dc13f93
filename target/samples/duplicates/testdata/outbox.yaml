version: 6
start: {command: [node, outbox.js], replicas: 1}
schema:
  sql: CREATE TABLE orders (key text PRIMARY KEY, status text NOT NULL DEFAULT 'open', taken_at timestamptz, first_try timestamptz)
request: {path: /orders, body: {item: book}}
calls:
  WAREHOUSE_URL:
    answers: [{request: POST /parcels, status: 201}]
    once: [POST /parcels]
once: [orders.status]
