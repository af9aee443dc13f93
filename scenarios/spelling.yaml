name: spelling
summary: Sends the same request written differently, other requests that look similar, and one UUID in several notations.
catches: >
  Retries that are refused because their body is written differently. Different numbers that count as equal because they were rounded. Invalid
  bodies that all count as the same. Keys that count as new because the UUID is written differently.
suites: [full]

subject:
  stale_after: 4s
  replicas: 2
  handler_delay: 3ms

workload:
  fixture: {users: 30, positions: 30, cash: "1000000.00"}
  retries:
    patient: {attempts: 10, backoff: fixed, base: 50ms, cap: 200ms}
  phases:
    - name: bodies
      shape: spellings
      clients: 12
      keys: 48
      mix: {order: 6, close: 1, checkout: 1}
      deadline: 2s
      retry: patient
      bound: 30s
    - name: keys
      shape: malformed
      clients: 8
      keys: 42
      mix: {order: 4, checkout: 1}
      deadline: 2s
      retry: patient
      bound: 30s

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - replay-fidelity
  - mismatch-rejected
  - malformed-rejected
  - legal-transitions
  - recovers
  - money-conserved
  - metrics-agree
