name: golang-migrate
start: {command: [sh, -c, 'exec ./${VERSION:-fixed}']}
schema: {sql: 'CREATE TABLE tenants (id bigserial PRIMARY KEY, name text)'}
request: {path: /migrations}
evidence:
  executions: SELECT id, name AS key FROM tenants
