name: erasure-race
summary: Erases users while their requests are in progress.
catches: >
  Erasure that leaves stored keys behind, mostly those of requests in progress. Such a request then commits for a user who no longer exists.
suites: [race, full]

subject:
  stale_after: 4s
  replicas: 2
  handler_delay: 1200ms
  pool: 60
  store_pool: 60

workload:
  fixture: {users: 8, positions: 30, cash: "1000000.00"}
  phases:
    - name: before
      shape: race
      clients: 24
      keys: 24
      mix: {order: 3, account: 1, checkout: 1}
      deadline: 3s
      bound: 30s
    - name: in-flight
      shape: race
      at: 1400ms
      clients: 48
      keys: 48
      mix: {order: 3, close: 1, roll: 1, account: 1, checkout: 1}
      deadline: 3s
      bound: 30s

# Half of the users go; the others must not notice.
faults:
  - {kind: command, phase: in-flight, at: 1700ms, for: 100ms, run: erase, users: 4}

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - legal-transitions
  - recovers
  - erasure
  - money-conserved
