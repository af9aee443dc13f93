name: parse-server
start:
  command: [node, server.js]
  env: {PARSE_SERVER_LOGS_FOLDER: "null"}
  ready: /parse/health
request:
  path: /parse/classes/Order
  headers: {X-Parse-Application-Id: shop}
  body: '{"item": "book", "reference": "{{unique}}"}'
key: {header: X-Parse-Request-Id}
evidence:
  by: token
  executions: SELECT "objectId" AS id, reference AS token FROM "Order"
