name: redis-restart
summary: Redis is killed and starts empty between the first request with a key and its retry.
catches: >
  Servers that store keys only in Redis, which may lose them.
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
      mix: {target: 1}
      deadline: 2s
      bound: 30s
    - name: after
      shape: again
      of: before
      at: 1500ms
      clients: 12
      duplicates: 2
      deadline: 2s
      bound: 30s

faults:
  - {kind: redis-restart, phase: after, at: 900ms, for: 200ms}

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
