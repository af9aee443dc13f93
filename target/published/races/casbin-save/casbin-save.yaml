name: casbin-save
start: {command: [sh, -c, 'exec ./${VERSION:-fixed}']}
schema: {file: schema.sql}
setup: [{request: {method: DELETE, path: /grants}}]   # only root has a rule
request: {path: /grants}
evidence:
  executions: SELECT id, v0 AS key FROM casbin_rule WHERE v0 <> 'root'
always:
  root-keeps-its-rule: SELECT 'root has no rule' WHERE NOT EXISTS (SELECT FROM casbin_rule WHERE v0 = 'root')
