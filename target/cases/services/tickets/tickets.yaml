version: 6
name: tickets
start: {command: [./tickets]}   # go build
schema: {sql: "CREATE TABLE tickets (id bigserial PRIMARY KEY, key text NOT NULL, once text UNIQUE, charge text)"}
redis: {env: REDIS_URL}
request: {path: /tickets, body: '{"event": "opera"}'}
answers: {in_flight: [409]}
lock_lifetime: 5s
calls:
  PAYMENT_URL:
    answers: [{request: POST /v1/charges, status: 201, body: '{"id": "{{unique}}"}'}]
    once: [POST /v1/charges]
