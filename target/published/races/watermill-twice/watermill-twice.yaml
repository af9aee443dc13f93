name: watermill-twice
start: {command: [sh, -c, 'exec ./${VERSION:-fixed}']}
schema: {sql: 'CREATE TABLE orders (id bigserial PRIMARY KEY, topic text)'}
setup: [{request: {path: '/messages/{{key}}'}}]
key: {in: path}
request: {path: '/work/{{key}}'}
evidence:
  executions: SELECT id, topic AS key FROM orders
