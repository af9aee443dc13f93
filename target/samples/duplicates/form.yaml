version: 6
start: {command: [node, server.js]}
schema: {file: schema.sql}
key: {in: none}
setup:
  - request: {method: GET, path: /cart}
    save: {csrf: "html input[name=csrf]"}
request:
  path: /checkout
  form: {csrf: "{{csrf}}", note: "{{unique}}"}
