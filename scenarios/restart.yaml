name: restart
summary: Restarts all servers, one after the other, between the first request with a key and its retry.
catches: >
  Servers that keep keys and answers only in the memory of a process.
suites: [crash, outage, full]

subject:
  stale_after: 4s
  replicas: 2
  handler_delay: 25ms

workload:
  fixture: {users: 30, positions: 20, cash: "1000000.00"}
  retries:
    patient: {attempts: 20, backoff: fixed, base: 50ms, cap: 200ms}
  phases:
    - name: before
      shape: race
      clients: 12
      keys: 60
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 2s
      bound: 30s
    - name: during
      shape: traffic
      at: 700ms
      clients: 8
      keys: 300
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 2s
      retry: patient
      bound: 30s
    - name: after
      shape: again
      of: before
      at: 1600ms
      clients: 12
      duplicates: 2
      deadline: 2s
      bound: 30s
    - name: after-during
      shape: again
      of: during
      clients: 12
      deadline: 2s
      retry: patient
      bound: 30s

faults:
  - {kind: replica-restart, phase: during, at: 800ms, for: 500ms, on: replica}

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
