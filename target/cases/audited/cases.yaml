# Scenarios on a service that follows ADR-0138: a replay writes an audit row, and no order holds its key.
linux: true
copy: [., ../refunds/package.json, ../refunds/package-lock.json]
npm: .
write:
  idemstorm.yaml: |
    version: 6
    start: {command: [node, server.js], downloads: false, env: {MISTAKE: <mistake>}}
    schema: {file: schema.sql}
    request: {path: /trades, body: {ticker: ACME, lots: 2}}
    lock_lifetime: 3s
    <contract>
with: {mistake: none, contract: "contract: {profile: adr0138}"}

cases:
  - name: the profile accepts the audit row of a replay
    run: idemstorm run race outage --out out
    exit: 0
    says: [✓ race, ✓ outage]
    then:
      - {run: cat out/race/summary.md out/outage/summary.md, exit: 0, says: [at-most-once | passed, acked-durable | passed, executed-not-refused | passed]}
      - {run: idemstorm check out, exit: 0}
  - name: a limit that only two scenarios together reach fails neither
    with: {mistake: budget}
    run: idemstorm run race storm --out out
    exit: 0
    says: [✓ race, ✓ storm]
    then: [{run: cat out/storm/run.json, exit: 0, lacks: '"rejected"'}]
  - name: a replay that audits a trade fails
    with: {mistake: audit}
    run: idemstorm run race
    exit: 1
    says: [A duplicate caused one more new row in journal, trade.booked]
    lacks: not_compared
  - name: a trade whose client was told that it failed is found in the outage
    slow: true
    with: {mistake: split}
    run: idemstorm run outage --out out
    exit: 1
    says: [had failed, work is in trades, Complete the key in the transaction of the work]
    then: [{run: idemstorm check out/outage, exit: 1, says: The other clients were told that they had failed}]
  - name: a service without a profile is asked about the one kind of row
    with: {contract: "answers: {in_flight: [409]}"}
    run: idemstorm test --only explore --time 1h --out out
    exit: 5
    says: "not_compared: [journal.event=trade.resent]"
    then: [{run: idemstorm check --accept out, exit: 0, says: journal.event=trade.resent}]
