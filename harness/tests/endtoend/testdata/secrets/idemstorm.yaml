name: careless
env_file: variables.txt
start:
  command: [sh, -c, 'node server.js; exit $?']
  env:
    UPSTREAM: http://shop:planted-url-1@127.0.0.1:1/
    MAIL_PASSWORD: planted-variable-1
    LICENCE: ${FROM_ENVIRONMENT}
    LABEL: ${FROM_FILE}
schema:
  sql: CREATE TABLE orders (id serial PRIMARY KEY, idem_key text, claim text UNIQUE, note text, api_token text, request bytea, licence text)
auth: {Authorization: Bearer planted-bearer-1, X-Shop: planted-header-1}
setup:
  - for: user
    request: {path: /login, body: '{"password": "planted-login-1"}'}
    save: {ticket: ticket}
request:
  path: /orders/{{ticket}}?api_key=planted-query-1
  body: '{"item": "book", "password": "planted-body-1", "iban": "planted-named-1"}'
redact: [iban]
evidence:
  executions: SELECT id, idem_key AS key, note, api_token, request, licence FROM orders
