name: casbin-add
start: {command: [sh, -c, 'exec ./${VERSION:-fixed}']}
schema: {file: schema.sql}
request: {path: /grants}
evidence:
  executions: SELECT id, v0 AS key FROM casbin_rule
