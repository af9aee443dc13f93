version: 6
name: payments
start: {command: [bin/rails, server]}
schema: {command: [bin/rails, 'db:migrate']}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
