name: better-auth
start: {command: [node, ../server.js]}
schema: {file: schema.sql}
setup:
  - request: {path: /prepare, headers: {Idempotency-Key: "{{key}}"}}
request: {path: /magic-link/verify}
contract: {profile: stripe, replay: {does: refuses, status: [409]}, in_flight: {does: refuses, status: [409]}}     # the link was used
evidence:
  executions: SELECT s.id, split_part(u.email, '@', 1) AS key FROM session s JOIN "user" u ON u.id = s."userId"
