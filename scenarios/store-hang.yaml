name: store-hang
summary: The key store hangs for half a second while more requests arrive than it has connections.
catches: >
  Requests that wait for ever. Requests that keep one connection while they wait for another. Pools that stay empty afterwards.
suites: [outage, full]

subject:
  replicas: 2
  stale_after: 1s
  deadline: 800ms
  pool: 24
  store_pool: 8

workload:
  fixture: {users: 40, positions: 12, cash: "1000000.00"}
  phases:
    - name: crowd
      shape: race
      at: 150ms
      clients: 48
      keys: 48
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 1500ms
      bound: 30s
    - name: again
      shape: again
      of: crowd
      at: 1800ms
      clients: 48
      deadline: 1500ms
      bound: 30s

faults:
  - {kind: path-hang, at: 100ms, for: 500ms, on: store}

settle: {within: 3s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - legal-transitions
  - recovers
  - money-conserved
  - resources-return
