version: 6
start: {command: [node, on_kafka_in_place.js]}
schema: {file: ../schema.sql}
stores: {KAFKA_BROKERS: kafka}
message:
  queue: transfers
  body: {id: "{{key}}", amount: 500}
publishes:
  booked: {may_be: repeated}
