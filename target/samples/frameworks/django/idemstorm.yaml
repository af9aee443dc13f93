version: 6
name: payments
start: {command: [python3, manage.py, runserver, --noreload, '{{port}}']}
schema: {command: [python3, manage.py, migrate]}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
