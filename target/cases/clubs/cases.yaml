# The default test on kinds of mistakes that users have reported, and that no other service has.
sets: rules
linux: true
copy: [., ../refunds/package.json, ../refunds/package-lock.json]
npm: .
write:
  idemstorm.yaml: |
    version: 6
    start: {command: [node, server.js], downloads: false, env: {REMINDS: "<reminds>"}}
    schema: {file: schema.sql}
    <lines>
with:
  reminds: ""
  texts: "calls: {TEXTS_URL: {answers: [{request: POST /texts, body: '{}'}], once: [POST /texts], may_be: lost}}"
run: idemstorm test

cases:
  - name: a second click books the next season
    with: {lines: "request: {path: /members/7/renew}\nkey: {in: none}"}
    cases:
      - {name: broken, env: {BROKEN: 1}, exit: 1, says: one more new row in seasons}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}
  - name: the service repeats a call whose answer is lost
    with: {lines: "request: {path: /invitations}\n<texts>"}
    cases:
      - {name: broken, env: {BROKEN: 1}, exit: 1, says: 2 calls of POST /texts}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}
  - name: a second service works for each call
    with: {lines: "request: {path: /loans, body: {rackets: 3}}\ncompanions: [{name: store-room, command: [node, store-room.js]}]"}
    cases:
      - {name: broken, env: {BROKEN: 1}, exit: 1, says: racks.rackets changed by -6}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}
  - name: each run of a timer sends its reminders again
    with: {reminds: 1, lines: "request: {path: /dues}\neffects_within: 1s\n<texts>"}
    cases:
      - {name: broken, env: {BROKEN: 1}, exit: 1, says: timer repeats POST /texts}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}
  - name: two events about one question are both answered
    with: {lines: "record: node flows.js question\n<texts>"}
    cases:
      - {name: broken, env: {BROKEN: 1}, exit: 5, says: Two events about q_4711}
      - {name: correct, env: {BROKEN: ""}, exit: 0, says: Passed}
  - name: a late write that each retry repeats does not pass behind another route
    with: {lines: "record: node flows.js badge"}
    exit: 1
    says: ✗ POST /badges
