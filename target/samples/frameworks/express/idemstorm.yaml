version: 6
name: payments
start: {command: [node, server.js]}
schema: {file: schema.sql}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
