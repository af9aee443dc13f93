name: bad-paths
summary: The connections to the database are slow, blocked in one direction or interrupted, and the payment provider fails, while clients send orders.
catches: >
  Servers that treat a slow connection as a broken one, or a broken one as slow. Servers that repeat work because an answer was late. Pools that
  keep dead connections.
suites: [outage, full]

subject:
  replicas: 2
  stale_after: 2s
  deadline: 1500ms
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
      deadline: 4s
      retry: steady
      bound: 30s

faults:
  - {kind: path-slow, at: 300ms, for: 900ms, on: both, delay: 15ms, jitter: 10ms}
  - {kind: provider-slow-after-acting, at: 300ms, for: 900ms, delay: 300ms}
  - {kind: path-trickle, at: 1500ms, for: 800ms, on: both, replica: 1, bandwidth: 60000}
  - {kind: path-half-open, at: 2600ms, for: 600ms, on: both, replica: 2}
  - {kind: path-flapping, at: 3600ms, for: 900ms, on: both, bad: 120ms, good: 180ms}
  - {kind: provider-fail, at: 4900ms, for: 700ms, share: 0.5}

max_late: 300ms

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - replay-audited
  - legal-transitions
  - recovers
  - money-conserved
