name: bookings
start:
  command: [./bookings]
  env: {HOW: unique, DB_HOST: "{{mysql_host}}", DB_PORT: "{{mysql_port}}", DB_USER: "{{mysql_user}}", DB_PASSWORD: "{{mysql_password}}", DB_NAME: "{{mysql_name}}"}
schema:
  sql: CREATE TABLE bookings (id bigint PRIMARY KEY AUTO_INCREMENT, name varchar(80) NOT NULL, once varchar(80) UNIQUE, KEY (name))
request: {path: /bookings, body: '{"seat": 7}'}
evidence:
  executions: SELECT id, name AS `key` FROM bookings
