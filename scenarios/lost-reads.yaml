name: lost-reads
summary: Duplicates cannot read the stored key, because half of these reads fail.
catches: >
  Servers that execute a duplicate if they cannot read its key.
suites: [outage, full]

subject:
  stale_after: 4s
  replicas: 2
  handler_delay: 60ms
  pool: 24
  store_pool: 24

workload:
  fixture: {users: 30, positions: 40, cash: "1000000.00"}
  phases:
    - name: unread
      shape: race
      at: 100ms
      clients: 8
      keys: 80
      duplicates: 3
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 2s
      bound: 30s

faults:
  - {kind: error-share, phase: unread, at: 50ms, for: 1500ms, on: store, statement: "FROM idempotency_keys", code: "57P01", share: 0.5}

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - legal-transitions
  - recovers
  - money-conserved
