name: orders
start:
  command: [./orders, -mode, transaction]
  ready: /up
  database_env: SHOP_DATABASE
  port_env: SHOP_PORT
schema: {file: schema.sql}
request:
  path: /orders
  body: '{"item": "book", "quantity": {{number}}, "reference": "{{unique}}"}'
other_body: '{"item": "lamp", "quantity": 1, "reference": "{{unique}}"}'
key: {header: X-Request-Key, format: uuid4}
auth: {X-Tenant: acme}
evidence:
  executions: SELECT id, request_key AS key, item, quantity FROM shop_orders
