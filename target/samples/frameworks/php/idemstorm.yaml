version: 6
name: payments
start: {command: [php, -S, '127.0.0.1:{{port}}', index.php]}
schema: {file: schema.sql}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
