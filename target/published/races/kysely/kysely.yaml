name: kysely
start: {command: [node, ../server.js]}
schema: {file: ../executions.sql}
key: {format: uuid4}
setup:
  - request: {path: /prepare, headers: {Idempotency-Key: "{{key}}"}}     # the application was deployed before
request: {path: /migrations}
contract: {profile: stripe, in_flight: {does: waits}}
evidence: {executions: "SELECT id, key FROM executions"}
