name: nestjs-throttler
start: {command: [node, ../server.js]}
schema: {file: ../executions.sql}
redis: {env: REDIS_URL}
lock_lifetime: none
request: {path: /orders}
contract: {profile: stripe, replay: {does: refuses, status: [409]}, in_flight: {does: refuses, status: [409]}}     # the limit is one
evidence: {executions: "SELECT id, key FROM executions"}
