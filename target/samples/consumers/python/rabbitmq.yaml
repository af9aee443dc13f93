version: 6
start: {command: [/usr/bin/python3, on_rabbitmq.py]}
schema: {file: ../schema.sql}
stores: {AMQP_URL: rabbitmq}
message:
  queue: transfers
  body: {id: "{{key}}", amount: 500}
publishes:
  booked: {may_be: repeated}
