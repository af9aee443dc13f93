name: pgbouncer
summary: Sends duplicates through PgBouncer in transaction mode, while connections are refused and PgBouncer is killed.
catches: >
  Servers that keep locks, settings or prepared statements in a database session. PgBouncer gives the session to another client.
suites: [outage, full]

subject:
  replicas: 2
  stale_after: 2s
  deadline: 1s
  handler_delay: 2ms
  pool: 12
  store_pool: 12
  pgbouncer: true

workload:
  fixture: {users: 60, positions: 20, cash: "1000000.00"}
  retries:
    steady: {attempts: 3, backoff: exponential, base: 100ms, cap: 400ms}
  phases:
    - name: pairs
      shape: race
      loop: closed
      clients: 16
      keys: 120
      duplicates: 2
      mix: {order: 6, close: 2, roll: 2, checkout: 2}
      deadline: 3s
      bound: 30s
    - name: traffic
      shape: traffic
      at: 2s
      loop: open
      rate: 50
      arrivals: poisson
      for: 5s
      clients: 400
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 4}
      deadline: 3s
      retry: steady
      bound: 30s

faults:
  - {kind: path-refuse, phase: traffic, at: 2500ms, for: 900ms, on: store}
  - {kind: pgbouncer-kill, phase: traffic, at: 5s, for: 700ms}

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
  - fail-open
  - legal-transitions
  - recovers
  - money-conserved
