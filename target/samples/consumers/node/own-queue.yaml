version: 6
start: {command: [node, route.js]}
companions:
  - {name: worker, command: [node, on_rabbitmq.js], replicas: 2}
schema: {file: ../schema.sql}
stores: {AMQP_URL: rabbitmq}
key: {in: body, name: id}
request: {path: /transfers, body: {amount: 500}}
publishes:
  booked: {may_be: repeated}
