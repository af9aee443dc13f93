name: postgres-migrations
start: {command: [node, ../server.js]}
schema: {file: ../executions.sql}
setup: [{request: {path: /prepare}}]
request: {path: /migrations}
evidence: {executions: "SELECT id, key FROM executions"}
