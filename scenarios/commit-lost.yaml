name: commit-lost
summary: A third of all commits succeed without the server learning of it, and each request is sent again.
catches: >
  Keys that are marked as failed although the order was committed. Orders that are placed again because the answer to the commit was lost.
  Answers that are not saved in the transaction of the order.
suites: [crash, outage, full]

subject:
  replicas: 2
  stale_after: 700ms
  handler_delay: 3ms
  pool: 24
  store_pool: 24

workload:
  fixture: {users: 30, positions: 40, cash: "1000000.00"}
  retries:
    patient: {attempts: 6, backoff: fixed, base: 60ms, cap: 200ms}
  phases:
    - name: unheard
      shape: race
      at: 100ms
      clients: 16
      keys: 120
      duplicates: 2
      refused: 0.1
      mix: {order: 6, close: 1, roll: 1, checkout: 3}
      deadline: 2s
      retry: patient
      bound: 30s
    - name: again
      shape: again
      of: unheard
      at: 2500ms
      clients: 16
      duplicates: 2
      deadline: 2s
      retry: patient
      bound: 30s

faults:
  - {kind: commit-ack-lost, phase: unheard, at: 50ms, for: 2300ms, on: database, share: 0.34}

settle: {within: 6s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - legal-transitions
  - recovers
  - money-conserved
  - resources-return
