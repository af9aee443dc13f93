name: duplicate-key-race
summary: Sends all duplicates of a key at the same instant, to all replicas, on every endpoint that moves money.
catches: >
  Servers that execute two duplicates at the same time, because they look for the key first and insert it later, ignore a conflict, lock the key
  in one process only, or save it after the work.
suites: [quick, race, full]
fit: true

subject:
  replicas: 2
  stale_after: 6s
  handler_delay: 2ms
  pool: 24
  store_pool: 24

workload:
  fixture: {users: 40, positions: 20, cash: "1000000.00"}
  retries:
    patient: {attempts: 6, backoff: fixed, base: 50ms, cap: 500ms}
  phases:
    - name: pairs
      shape: race
      loop: closed
      clients: 16
      keys: 160
      duplicates: 2
      refused: 0.1
      mix: {order: 6, close: 2, roll: 2, checkout: 2}
      deadline: 5s
      bound: 30s
    - name: crowds
      shape: race
      loop: closed
      clients: 2
      keys: 24
      duplicates: 24
      refused: 0.1
      mix: {order: 4, close: 1, roll: 1, checkout: 1}
      deadline: 5s
      retry: patient
      bound: 30s

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - executed-not-refused
  - nothing-unclaimed
  - replay-fidelity
  - replay-audited
  - legal-transitions
  - recovers
  - money-conserved
  - metrics-agree
  - no-secrets
  - retention
