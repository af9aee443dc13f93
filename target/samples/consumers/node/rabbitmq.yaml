version: 6
start: {command: [node, on_rabbitmq.js]}
schema: {file: ../schema.sql}
stores: {AMQP_URL: rabbitmq}
message:
  queue: transfers
  body: {id: "{{key}}", amount: 500}
publishes:
  booked: {may_be: repeated}
