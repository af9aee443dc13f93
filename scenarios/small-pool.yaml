name: small-pool
summary: Sends duplicates to servers with few database connections, so that a request soon gets the connection of another.
catches: >
  Session locks that do not work with a connection pool: another request gets the connection with the lock, or the unlock goes to another
  connection.
suites: [race, full]

subject:
  replicas: 2
  stale_after: 6s
  handler_delay: 10ms
  pool: 8
  store_pool: 2

workload:
  fixture: {users: 40, positions: 20, cash: "1000000.00"}
  retries:
    patient: {attempts: 6, backoff: fixed, base: 50ms, cap: 500ms}
  phases:
    - name: pairs
      shape: race
      loop: closed
      clients: 4
      keys: 80
      duplicates: 4
      mix: {order: 6, close: 2, roll: 2}
      deadline: 5s
      retry: patient
      bound: 30s

settle: {within: 8s, every: 100ms}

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
