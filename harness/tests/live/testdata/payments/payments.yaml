name: payments
start:
  command: [./payments, -mistake, "MISTAKE", -lock-lifetime, 400ms]
schema:
  sql: |
    CREATE TABLE keys (key TEXT PRIMARY KEY, request INTEGER NOT NULL, locked_at TIMESTAMPTZ NOT NULL, answer TEXT);
    CREATE TABLE payments (id BIGSERIAL PRIMARY KEY, key TEXT NOT NULL, cents INTEGER NOT NULL);
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
other_body: '{"cents": {{number:1000-9000}}}'
contract: {profile: ietf}
lock_lifetime: 400ms
evidence:
  executions: SELECT id, key FROM payments
