name: handler-failure
summary: Orders are refused, or fail in the database or at the payment provider. Then their keys are sent again.
catches: >
  Keys that are free again after a failure. Failures that are stored and repeated as the final answer. Rows that remain although the request
  failed.
suites: [full]

subject:
  replicas: 2
  stale_after: 1500ms
  handler_delay: 3ms

workload:
  fixture: {users: 30, positions: 30, cash: "1000000.00"}
  phases:
    - name: failing
      shape: race
      at: 100ms
      clients: 16
      keys: 160
      duplicates: 2
      refused: 0.2
      mix: {order: 6, close: 1, roll: 1, checkout: 4}
      deadline: 2s
      bound: 30s
    - name: again
      shape: again
      of: failing
      at: 1500ms
      clients: 16
      duplicates: 2
      deadline: 2s
      bound: 30s
    - name: and-again
      shape: again
      of: failing
      clients: 16
      deadline: 2s
      bound: 30s

faults:
  - {kind: error-share, phase: failing, at: 50ms, for: 1300ms, on: database, statement: "INSERT INTO (paper_orders|checkouts)", code: "53200", share: 0.4}
  - {kind: provider-fail-after-acting, phase: failing, at: 50ms, for: 1300ms, share: 0.3}

settle: {within: 7s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - legal-transitions
  - recovers
  - money-conserved
