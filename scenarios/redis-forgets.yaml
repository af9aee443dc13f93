name: redis-forgets
summary: A replica of Redis takes over that has missed the last commands, and later Redis deletes keys because its memory is full. Each time, the requests are sent again.
catches: >
  Services that store keys and answers only in Redis, which may lose data that it has confirmed.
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
      at: 1800ms
      clients: 12
      duplicates: 2
      deadline: 2s
      bound: 30s
    - name: later
      shape: again
      of: before
      at: 3500ms
      clients: 12
      duplicates: 2
      deadline: 2s
      bound: 30s

faults:
  - {kind: redis-failover, at: 20ms, for: 1200ms, lag: 800ms}
  - {kind: redis-evict, phase: later, at: 3000ms, for: 300ms}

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
