version: 6
start: {command: [node, batch.js], replicas: 1}
schema:
  sql: |
    CREATE TABLE orders (key text PRIMARY KEY, billed bool NOT NULL DEFAULT false);
    CREATE TABLE invoices (id serial PRIMARY KEY, key text NOT NULL);
request: {path: /orders, body: {item: book}}
effects_within: 2s
recovers_within: 1s
evidence: {executions: "SELECT id, key FROM invoices"}
