name: wrong-clock
summary: The clocks of the two servers are wrong by an hour, in opposite directions.
catches: >
  Servers that use their own clock to decide whether a lock or a key has expired. Then a request in progress loses its lock, a lock stays after
  its process has died, or keys are kept too long or not long enough.
suites: [crash, outage, full]

subject:
  replicas: 2
  stale_after: 700ms
  handler_delay: 40ms
  pool: 24
  store_pool: 24

workload:
  fixture: {users: 40, positions: 12, cash: "1000000.00"}
  retries:
    patient: {attempts: 8, backoff: fixed, base: 60ms, cap: 200ms}
  phases:
    - name: orphans
      shape: race
      at: 100ms
      replica: 1
      clients: 20
      keys: 20
      mix: {order: 6, close: 1, roll: 1}
      deadline: 2s
      bound: 30s
    - name: live
      shape: race
      at: 1200ms
      clients: 4
      keys: 24
      duplicates: 4
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 2s
      retry: patient
      bound: 30s
    - name: stale
      shape: again
      of: orphans
      clients: 4
      keys: 10
      duplicates: 3
      deadline: 2s
      retry: patient
      bound: 30s
    - name: live-too
      shape: race
      at: 3100ms
      clients: 4
      keys: 24
      duplicates: 4
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 2s
      retry: patient
      bound: 30s
    - name: stale-too
      shape: again
      of: orphans
      clients: 4
      duplicates: 3
      deadline: 2s
      retry: patient
      bound: 30s
    - name: replays
      shape: again
      of: live
      clients: 4
      duplicates: 2
      deadline: 2s
      bound: 30s

# The delay holds every request between claim and commit until the kill, which leaves their claims behind.
faults:
  - {kind: statement-delay, at: 50ms, for: 700ms, on: both, statement: "INSERT INTO audit_log", delay: 1s}
  - {kind: replica-kill, phase: orphans, at: 600ms, for: 100ms, on: replica, replica: 1}
  - {kind: replica-clock, phase: live, at: 1s, for: 1900ms, replica: 1, by: 1h}
  - {kind: replica-clock, phase: live, at: 1s, for: 1900ms, replica: 2, by: -1h}
  - {kind: replica-clock, phase: live-too, at: 3s, for: 3s, replica: 1, by: -1h}
  - {kind: replica-clock, phase: live-too, at: 3s, for: 3s, replica: 2, by: 1h}

settle: {within: 12s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - legal-transitions
  - recovers
  - zombie-fenced
  - retention
  - money-conserved
