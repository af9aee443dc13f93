name: cleanup-race
summary: Removes expired keys again and again while requests with such keys are in progress.
catches: >
  Cleanup that removes the key of a request in progress. Then the next duplicate is executed again.
suites: [race, full]

subject:
  stale_after: 4s
  replicas: 2
  handler_delay: 2s
  pool: 60
  store_pool: 60

workload:
  fixture: {users: 40, positions: 12, cash: "1000000.00"}
  phases:
    - name: slow
      shape: race
      at: 100ms
      clients: 40
      keys: 40
      mix: {order: 6, close: 1, roll: 1}
      deadline: 200ms # the clients lose patience; the server goes on
      bound: 30s
    - name: waiting
      shape: again
      of: slow
      clients: 40
      deadline: 500ms
      bound: 30s
    - name: after-cleanup
      shape: again
      of: slow
      at: 1600ms
      clients: 40
      deadline: 4s
      bound: 30s

faults:
  - {kind: records-expire, at: 650ms, for: 300ms, state: in_flight, run: cleanup, every: 100ms}

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - legal-transitions
  - recovers
  - retention
  - money-conserved
