name: body-mismatch
summary: 'Sends used keys again: with other bodies, with the same body written differently, from other users and to other endpoints.'
catches: >
  Servers that do not compare a request with the first one, or compare it too loosely or too strictly. Then a different request is executed or
  gets the stored answer, or a correct retry is refused. Keys that affect other users or endpoints. Malformed keys that are accepted.
suites: [quick, full]
fit: true

subject:
  replicas: 2
  stale_after: 6s
  handler_delay: 5ms

workload:
  fixture: {users: 40, positions: 20, cash: "1000000.00"}
  retries:
    patient: {attempts: 10, backoff: fixed, base: 50ms, cap: 200ms}
  phases:
    - name: spellings
      shape: spellings
      loop: closed
      clients: 16
      keys: 60
      mix: {order: 6, close: 1, checkout: 1}
      deadline: 5s
      retry: patient
      bound: 30s
    - name: malformed
      shape: malformed
      loop: closed
      clients: 8
      keys: 24
      mix: {order: 3, checkout: 1}
      deadline: 5s
      retry: patient
      bound: 30s

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - replay-audited
  - mismatch-rejected
  - scope-isolated
  - malformed-rejected
  - legal-transitions
  - money-conserved
  - metrics-agree
