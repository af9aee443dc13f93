# The default test on a service that handles a deadlock in its own way.
linux: true
copy: schema.sql
build: {leases: .}
write:
  idemstorm.yaml: |
    version: 5
    start: {command: [./leases], downloads: false}
    mysql: {env: DATABASE_URL}
    schema: {file: schema.sql}
    request: {path: /leases/3/end}
    key: {in: none}
run: idemstorm test

cases:
  - {name: a repeated statement loses the earlier writes, env: {BROKEN: 1}, exit: 1, says: [error 1213, leases.state]}
  - {name: a repeated transaction passes, sets: rules, env: {BROKEN: ""}, exit: 0, says: Passed}
