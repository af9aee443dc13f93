# Habits of real services that must cost neither minutes nor a verdict.
linux: true
copy: [., ../refunds/package.json, ../refunds/package-lock.json]
npm: .
write:
  idemstorm.yaml: |
    version: 6
    start: {command: [node, server.js], downloads: false, env: {HABIT: <habit>, TWICE: "<twice>", QUOTA: "<quota>"}}
    schema: {file: schema.sql}
    <more>
    <request>
with: {twice: "", quota: "", more: "", request: "request: {path: /payments}"}

cases:
  - name: a call that each process makes once needs no restarts
    with: {habit: settings}
    run: idemstorm test --only explore --time 1h --verbose
    exit: 0
    says: ["(0 starts, ", because wallets.cents would run out]
  - name: the port of a recorded server is saved
    with: {habit: port, request: "record: 'curl -sSf localhost:$PORT/payments -X POST -H Idempotency-Key:2f1c7a52-6c1d-4d0e-9f63-0b8a4f5e7c19'"}
    run: idemstorm test --only explore --time 1h
    exit: 0
    then: [{run: cat idemstorm.yaml, exit: 0, says: "port: 38080"}]
  - name: scenarios share the start of a service without late work
    with: {habit: none}
    run: idemstorm run race storm --out out
    exit: 0
    then: [{run: cat out/storm/run.json, exit: 0, says: [as left by race, wallets.cents]}]
  - name: scenarios share the controls of a service with late work
    with: {habit: relay, more: "effects_within: 1s"}
    run: idemstorm run race storm --out out
    exit: 0
    then: [{run: cat out/storm/run.json, exit: 0, lacks: as left by}]
  - {name: those controls find a relay by themselves, sets: rules, with: {habit: relay}, run: idemstorm run race storm, exit: 0}
  - name: each scenario fails by those controls
    sets: rules
    with: {habit: relay, twice: "1", more: "effects_within: 1s"}
    run: idemstorm run race storm
    exit: 1
    says: [✗ race, ✗ storm]
  - name: a store that neither requests nor late work use gets no outage
    sets: rules
    with: {habit: relay, more: "effects_within: 1s\nredis: {env: REDIS_URL}"}
    run: idemstorm run --suite quick
    exit: 0
    says: "redis-outage: the routes send nothing"
  - name: a balance that is a sum of entries is raised
    with: {habit: ledger, request: "request: {path: /payments, body: {amount: '1.00'}}"}
    run: idemstorm run race --pace none --out out
    exit: 0
    then: [{run: cat out/race/run.json, exit: 0, says: "entries.cents, which might have run out"}]
  - name: a route that has run out for good is named
    with: {habit: ledger, quota: "1", request: "request: {path: /payments, body: {amount: '1.00'}}"}
    run: idemstorm run race --pace none
    exit: 5
    says: [POST /payments has run out after, no funds]
  - name: a 401 for an error of the database is a warning
    with: {habit: login}
    run: idemstorm test --only fail-open --time 1h
    exit: 0
    says: [was answered 401, also in the check of a log-in, --strict]
