name: scope
summary: Several users send the same keys to several endpoints, and identical orders with keys of their own.
catches: >
  Keys that affect another user, endpoint or position. Orders that are refused as duplicates because another order looks the same.
suites: [full]

subject:
  stale_after: 4s
  replicas: 2
  handler_delay: 3ms

workload:
  fixture: {users: 4, positions: 60, cash: "1000000.00"}
  retries:
    patient: {attempts: 10, backoff: fixed, base: 50ms, cap: 200ms}
  phases:
    - name: shared-keys
      shape: spellings
      clients: 12
      keys: 36
      mix: {order: 3, close: 2, roll: 1, checkout: 2}
      deadline: 2s
      retry: patient
      bound: 30s
    - name: look-alikes
      shape: race
      clients: 8
      keys: 240
      duplicates: 2
      mix: {order: 8, close: 1}
      deadline: 2s
      retry: patient
      bound: 30s

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - mismatch-rejected
  - scope-isolated
  - legal-transitions
  - recovers
  - money-conserved
