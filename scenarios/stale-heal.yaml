name: stale-heal
summary: Servers crash and leave unfinished keys behind. When these have expired, many duplicates of each key are sent at the same instant.
catches: >
  Several duplicates that all take over the same expired key, and are all executed.
suites: [crash, race, full]

subject:
  replicas: 2
  stale_after: 600ms
  handler_delay: 250ms
  pool: 70
  store_pool: 70

workload:
  fixture: {users: 40, positions: 12, cash: "1000000.00"}
  retries:
    patient: {attempts: 10, backoff: fixed, base: 60ms, cap: 200ms}
  phases:
    - name: orphans
      shape: race
      at: 100ms
      replica: 1
      clients: 60
      keys: 60
      mix: {order: 6, close: 1, roll: 1}
      deadline: 2s
      bound: 30s
    - name: crowds
      shape: again
      of: orphans
      at: 1500ms
      keys: 20
      clients: 10
      duplicates: 8
      deadline: 2s
      retry: patient
      bound: 30s
    - name: fours
      shape: again
      of: orphans
      clients: 20
      duplicates: 4
      deadline: 2s
      retry: patient
      bound: 30s
    - name: after
      shape: again
      of: orphans
      clients: 20
      deadline: 2s
      retry: patient
      bound: 30s

# The first delay holds every request between claim and commit until the kill. Later, half of the looks at a record, and of the
# retirements, come late: after somebody else has retired it and claimed anew.
faults:
  - {kind: statement-delay, at: 50ms, for: 800ms, on: both, statement: "INSERT INTO audit_log", delay: 1s}
  - {kind: replica-kill, phase: orphans, at: 700ms, for: 100ms, on: replica, replica: 1}
  - {kind: statement-delay, phase: crowds, at: 1400ms, for: 3s, on: store, statement: "FROM idempotency_keys", delay: 20ms, jitter: 150ms, share: 0.5}

settle: {within: 6s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - legal-transitions
  - recovers
  - zombie-fenced
  - money-conserved
