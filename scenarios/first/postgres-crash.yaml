name: postgres-crash
summary: The database server is killed and recovers, stands still, and is restarted in order, during traffic on both tiers.
catches: >
  Answers before the commit is durable, work that is repeated after a commit whose answer was lost, servers that do not find their way back.
suites: [outage, full]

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
      bound: 20s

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
