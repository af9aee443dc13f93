name: node-pg-migrate
start: {command: [node, ../server.js]}
schema: {file: ../executions.sql}
key: {format: uuid4}
request: {path: /migrations}
contract: {profile: stripe, in_flight: {does: refuses, status: [409], code: in_progress}}
recovers_within: 500ms
evidence: {executions: "SELECT id, key FROM executions"}
