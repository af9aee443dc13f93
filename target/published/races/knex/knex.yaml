name: knex
start: {command: [node, ../server.js]}
schema: {file: ../executions.sql}
key: {format: uuid4}
request: {path: /migrations}
contract: {profile: stripe, in_flight: {does: refuses, status: [409], code: in_progress}}
evidence: {executions: "SELECT id, key FROM executions"}
recovers_within: 500ms
