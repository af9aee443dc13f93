version: 6
start: {command: [node, on_sqs.js]}
schema: {file: ../schema.sql}
stores: {AWS_ENDPOINT_URL_SQS: sqs}
message:
  queue: transfers
  body: {id: "{{key}}", amount: 500}
publishes:
  booked: {may_be: repeated}
