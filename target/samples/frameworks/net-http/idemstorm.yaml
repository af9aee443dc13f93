version: 6
name: payments
start: {command: [go, run, .]}
schema: {file: schema.sql}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
