version: 6
start: {command: [/usr/bin/python3, on_kafka_timer.py]}
schema: {file: ../schema.sql}
stores: {KAFKA_BROKERS: kafka}
message:
  queue: transfers
  body: {id: "{{key}}", amount: 500}
