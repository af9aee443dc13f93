name: postgres-outage
summary: PostgreSQL is stopped, accepts no writes, and has no free connection, while clients send orders.
catches: >
  Servers that misunderstand database errors: they execute a request whose key could not be saved, or treat a commit that was cut off as failed.
  Rows that are written after the commit, and are missing if the database fails in between. Pools that keep dead sessions, or wait for ever for
  new ones.
suites: [outage, full]

subject:
  replicas: 2
  stale_after: 2s
  deadline: 1s
  pool: 12
  store_pool: 12

workload:
  fixture: {users: 60, positions: 20, cash: "1000000.00"}
  retries:
    steady: {attempts: 3, backoff: exponential, base: 100ms, cap: 400ms}
  phases:
    - name: traffic
      shape: traffic
      loop: open
      rate: 50
      arrivals: poisson
      for: 9s
      clients: 400
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 4}
      deadline: 3s
      retry: steady
      bound: 30s

# The delays hold requests before their audit row, so that a strike finds many half way.
faults:
  - {kind: statement-delay, at: 400ms, for: 600ms, on: both, statement: "INSERT INTO audit_log", delay: 400ms}
  - {kind: postgres-stop-immediate, at: 900ms, for: 700ms}
  - {kind: statement-delay, at: 3200ms, for: 500ms, on: both, statement: "INSERT INTO audit_log", delay: 400ms}
  - {kind: postgres-read-only, at: 3600ms, for: 1s}
  - {kind: postgres-connections-exhausted, at: 6s, for: 1500ms}

max_late: 300ms

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - replay-audited
  - fail-closed
  - legal-transitions
  - recovers
  - money-conserved
