name: zombie-worker
summary: A server is stopped during its requests until others have taken over their keys, and then continues.
catches: >
  A process that was stopped, continues, and commits an order that a retry has already placed.
suites: [crash, outage, full]

subject:
  replicas: 2
  stale_after: 500ms
  deadline: 4s
  handler_delay: 700ms
  pool: 60
  store_pool: 60

workload:
  fixture: {users: 40, positions: 12, cash: "1000000.00"}
  phases:
    - name: victims
      shape: race
      at: 100ms
      replica: 1
      clients: 40
      keys: 40
      mix: {order: 6, close: 1, roll: 1}
      deadline: 500ms
      bound: 30s
    - name: retire
      shape: again
      of: victims
      at: 1250ms
      replica: 2
      clients: 20
      deadline: 2s
      bound: 30s
    - name: take-over
      shape: again
      of: victims
      replica: 2
      clients: 40
      deadline: 2s
      bound: 30s
    - name: after
      shape: again
      of: victims
      at: 2900ms
      clients: 20
      deadline: 2s
      bound: 30s

# Paused, its clients' connections stay open: nobody can tell it from a slow server. It wakes up well before its own deadline.
faults:
  - {kind: replica-pause, at: 550ms, for: 1900ms, on: replica, replica: 1}

settle: {within: 6s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - legal-transitions
  - recovers
  - zombie-fenced
  - money-conserved
  - resources-return
