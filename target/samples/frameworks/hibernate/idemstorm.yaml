version: 6
name: payments
start:
  command: [java, -jar, payments.jar]
  env: {JDBC_URL: "{{jdbc_url}}", PORT: "{{port}}"}
schema: {file: schema.sql}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
