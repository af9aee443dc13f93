name: store-outage
summary: The connection to the key store is refused, hangs and loses answers, while clients send orders.
catches: >
  Orders that are placed although their key cannot be saved. Requests that fail although they do not need the key store. Keys that stay in
  progress for ever because an answer was lost. Connection pools that do not recover.
suites: [quick, outage, full]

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
      rate: 160
      arrivals: poisson
      for: 5s
      clients: 400
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 4}
      deadline: 3s
      retry: steady
      bound: 30s

faults:
  - {kind: path-refuse, at: 500ms, for: 900ms, on: store}
  - {kind: path-hang, at: 1700ms, for: 1300ms, on: store}
  - {kind: path-reset, at: 3300ms, for: 400ms, on: both, replica: 1}
  - {kind: path-refuse, at: 4s, for: 600ms, on: both, replica: 2}

# When a path comes back, everybody connects anew at once. On a small machine that keeps the generator waiting too; what is judged here are
# faults of hundreds of milliseconds.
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
  - resources-return
