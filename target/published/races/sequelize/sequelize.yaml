name: sequelize
start: {command: [node, ../server.js]}
schema: {file: schema.sql}
request: {path: /orders}
contract: {profile: stripe, in_flight: {does: waits}}
evidence: {executions: "SELECT id, key FROM orders"}
