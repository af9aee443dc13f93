name: flag-flip
summary: Switches the idempotency middleware off and on again between the first request with a key and its retry.
catches: >
  Keys that are lost when the middleware is switched off and on. Then a completed request is executed again.
suites: [full]

subject:
  stale_after: 4s
  replicas: 2
  deadline: 1s

workload:
  fixture: {users: 30, positions: 12, cash: "1000000.00"}
  phases:
    - name: before
      shape: race
      clients: 12
      keys: 48
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 2s
      bound: 30s
    - name: off
      shape: race
      at: 2500ms
      clients: 8
      keys: 16
      mix: {order: 6, checkout: 2}
      deadline: 2s
      bound: 30s
    - name: back-on
      shape: again
      of: before
      at: 4100ms
      clients: 12
      duplicates: 2
      deadline: 2s
      bound: 30s

# A request may meet either side of the switch within a second of it, so the keys that are judged keep away from it by more.
faults:
  - {kind: flag, phase: off, at: 2400ms, for: 400ms, flag: idempotency_middleware, value: false}

settle: {within: 10s, every: 100ms}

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
  - metrics-agree
