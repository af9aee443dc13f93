version: 6
start: {command: [node, on_nats.js]}
schema: {file: ../schema.sql}
stores: {NATS_URL: nats}
message:
  queue: transfers
  body: {id: "{{key}}", amount: 500}
publishes:
  booked: {may_be: repeated}
