# The default test on a job that a scheduler of Node runs once a day.
linux: true
copy: .
npm: .
write:
  idemstorm.yaml: |
    version: 6
    start: {command: [node, server.js], downloads: false, env: {LIBRARY: <library>}}
    schema: {file: schema.sql}
    request: {path: /sales, body: {cents: 740}}
run: idemstorm test

cases:
  - name: cron
    with: {library: cron}
    cases:
      - {name: broken, env: {BROKEN: 1}, exit: 1, says: payouts}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}
  - name: node-cron
    sets: rules
    with: {library: node-cron}
    cases:
      - {name: broken, env: {BROKEN: 1}, exit: 1, says: payouts}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}
  - name: node-schedule
    sets: rules
    with: {library: node-schedule}
    cases:
      - {name: broken, env: {BROKEN: 1}, exit: 1, says: payouts}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}
