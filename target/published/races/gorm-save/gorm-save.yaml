name: gorm-save
start: {command: [sh, -c, 'exec ./${VERSION:-fixed}']}
schema: {sql: 'CREATE TABLE settings (key text PRIMARY KEY, value text)'}
request: {method: PUT, path: /settings, body: '{"color": "blue"}'}
evidence:
  executions: SELECT key AS id, key FROM settings
