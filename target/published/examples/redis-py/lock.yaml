name: redis-py
start: {command: [/usr/bin/python3, server.py]}   # Debian: python3-redis, python3-psycopg2
schema: {file: schema.sql}
redis: {env: REDIS_URL}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
evidence:
  executions: SELECT id, key FROM payments
