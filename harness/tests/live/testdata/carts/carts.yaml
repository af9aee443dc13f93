name: carts
start:
  command: [./carts]
  env: {BROKEN: "false"}
redis: {env: REDIS_URL}
schema: {file: schema.sql}
reset: {sql: DELETE FROM bookings}
companions:
  - {name: worker, command: [./carts, -worker], ready: tcp}
setup:
  - for: user
    request: {path: /login, body: '{"name": "{{user}}"}'}
    save: {session: session.tokens.0}
  - request: {path: /carts, body: '{}'}
    save: {cart: header Location}
request: {path: "{{cart}}/pay", body: {file: pay.json}}
other_body: '{"amount": 10}'
key: {in: body, name: payment.request_id}
users:
  - {name: ann, headers: {Authorization: "Bearer {{session}}"}}
  - {name: ben, headers: {Authorization: "Bearer {{session}}"}}
contract:
  profile: ietf
  in_flight: {does: waits}
  mismatch_in_flight: {does: refuses, status: [422]}
evidence:
  executions: SELECT id, request_id AS key, amount FROM payments
