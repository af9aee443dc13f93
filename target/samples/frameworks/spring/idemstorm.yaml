version: 6
name: payments
start:
  command: [java, -jar, payments.jar]
  env: {SPRING_DATASOURCE_URL: "{{jdbc_url}}", SERVER_PORT: "{{port}}"}
schema: {file: schema.sql}
request:
  path: /payments
  body: '{"cents": {{number:100-900}}}'
contract: {profile: ietf}
