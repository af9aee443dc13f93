name: river-cancel
start: {command: [sh, -c, 'exec ./${VERSION:-fixed}']}
schema: {command: [./fixed, migrate]}
setup:
  - {request: {path: /jobs, body: '{"key": "{{key}}"}'}, save: {job: id}}
request: {path: '/jobs/{{job}}/cancel'}
evidence:
  executions: SELECT id, args->>'key' AS key FROM river_job WHERE state = 'cancelled'
