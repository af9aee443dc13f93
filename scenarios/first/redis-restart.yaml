name: redis-restart
summary: Redis is killed and comes back empty between a key's first use and its retry.
catches: >
  Claims kept in a cache that forgets.
suites: [crash, full]

subject:
  stale_after: 4s
  replicas: 2
  handler_delay: 3ms
  redis: true

workload:
  fixture: {users: 30, positions: 12, cash: "1000000.00"}
  phases:
    - name: before
      shape: race
      clients: 12
      keys: 48
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 2s
      bound: 5s
    - name: after
      shape: again
      of: before
      at: 1500ms
      clients: 12
      duplicates: 2
      deadline: 2s
      bound: 5s

faults:
  - {kind: redis-restart, at: 900ms, for: 200ms}

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - legal-transitions
  - recovers
  - money-conserved
