version: 6
start: {command: [node, server.js]}
schema: {file: schema.sql}
key: {in: none}
request: {method: GET, path: "/return?order={{unique}}"}
calls:
  STRIPE_URL: {simulate: stripe}
