name: hang-up
summary: Clients disconnect during their requests, and return with the same key after its claim has expired.
catches: >
  Servers that stop half of the work when the client disconnects: the order is placed but the key is not completed, or the key is completed but
  the order is undone.
suites: [crash, full]

subject:
  replicas: 2
  stale_after: 800ms
  handler_delay: 60ms
  pool: 24
  store_pool: 24

workload:
  fixture: {users: 60, positions: 10, cash: "1000000.00"}
  retries:
    patient: {attempts: 8, backoff: fixed, base: 60ms, cap: 200ms}
  phases:
    - name: hang-ups
      shape: race
      at: 100ms
      clients: 20
      keys: 80
      mix: {order: 6, close: 1, roll: 1}
      deadline: 50ms
      bound: 30s
    - name: returns
      shape: again
      of: hang-ups
      at: 1800ms
      clients: 20
      deadline: 2s
      retry: patient
      bound: 30s

settle: {within: 6s, every: 100ms}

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
