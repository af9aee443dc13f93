name: postgres-crash
summary: PostgreSQL is killed, stopped for a while, and restarted, while clients send orders. Then half of them are sent again.
catches: >
  Servers that answer before the commit is durable. Work that is repeated because the answer to the commit was lost. Servers that do not
  recover. Keys in tables that are empty after a crash.
suites: [outage, full]
fit: true

subject:
  replicas: 2
  stale_after: 2s
  deadline: 800ms
  pool: 24
  store_pool: 24

workload:
  fixture: {users: 60, positions: 20, cash: "1000000.00"}
  retries:
    steady: {attempts: 3, backoff: exponential, base: 100ms, cap: 400ms}
  phases:
    - name: traffic
      shape: traffic
      loop: open
      rate: 80
      arrivals: poisson
      for: 6s
      clients: 300
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 4}
      deadline: 3s
      retry: steady
      bound: 30s
    - name: again
      shape: again
      of: traffic
      every: 2
      at: 6200ms
      clients: 16
      deadline: 2s
      bound: 30s

faults:
  - {kind: postgres-kill, at: 600ms, for: 600ms}
  - {kind: postgres-pause, at: 2600ms, for: 500ms}
  - {kind: postgres-restart, at: 4200ms, for: 300ms}

# After each return every pool connects anew at once, which keeps the generator waiting on a small machine.
max_late: 500ms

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
