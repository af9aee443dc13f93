version: 6
start: {command: [./ownqueue], env: {MISTAKE: none}}
schema:
  sql: |
    CREATE TABLE handled (transfer text PRIMARY KEY);
    CREATE TABLE bookings (id bigserial PRIMARY KEY, transfer text NOT NULL);
stores: {AMQP_URL: rabbitmq}
request: {path: /transfers, body: {amount: 10}}
