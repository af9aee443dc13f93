name: symfony-lock
start: {command: [php, -S, '127.0.0.1:{{port}}', index.php]}   # Debian: php-symfony-lock, php-redis, php-pgsql
schema: {file: schema.sql}
redis: {env: REDIS_URL}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
evidence:
  executions: SELECT id, key FROM payments
