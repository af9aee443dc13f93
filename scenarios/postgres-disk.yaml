name: postgres-disk
summary: A migration locks the table of keys, and later the disk is full, while clients send orders.
catches: >
  Requests that wait for ever behind a lock. Orders that are placed although their key cannot be saved, and requests that fail although they do
  not need the key store. Work that is half written when the disk is full. Keys that nobody can mark as failed.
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
      for: 7s
      clients: 400
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 4}
      deadline: 3s
      retry: steady
      bound: 30s

faults:
  - {kind: postgres-table-lock, at: 800ms, for: 1500ms}
  - {kind: postgres-disk-full, at: 4s, for: 2s}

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
