name: worker-crash
summary: Kills servers while they complete a request or write its audit row, and sends the keys again.
catches: >
  Keys that stay locked for ever after a crash. Answers or audit rows that are saved after the order was committed. Locks that end with their
  process although its work is still committed.
suites: [crash, outage, full]

subject:
  replicas: 2
  stale_after: 700ms
  handler_delay: 20ms
  pool: 60
  store_pool: 60

workload:
  fixture: {users: 40, positions: 12, cash: "1000000.00"}
  phases:
    - name: before-completion
      shape: race
      at: 150ms
      replica: 1
      clients: 40
      keys: 40
      mix: {order: 6, close: 1, roll: 1}
      deadline: 2s
      bound: 30s
    - name: before-audit
      shape: race
      at: 1300ms
      replica: 2
      clients: 40
      keys: 40
      mix: {order: 6, close: 1, roll: 1}
      deadline: 2s
      bound: 30s
    - name: again
      shape: again
      of: before-completion
      at: 2700ms
      clients: 8
      duplicates: 2
      deadline: 2s
      bound: 30s
    - name: again-audit
      shape: again
      of: before-audit
      clients: 8
      duplicates: 2
      deadline: 2s
      bound: 30s

# The delays hold every request at the same place, so that the kill finds all of them there.
faults:
  - {kind: statement-delay, phase: before-completion, at: 50ms, for: 900ms, on: both, statement: "idempotency_keys\\s+SET status", delay: 900ms}
  - {kind: replica-kill, phase: before-completion, at: 600ms, for: 200ms, on: replica, replica: 1}
  - {kind: statement-delay, phase: before-audit, at: 1200ms, for: 900ms, on: both, statement: "INSERT INTO audit_log", delay: 900ms}
  - {kind: replica-kill, phase: before-audit, at: 1750ms, for: 200ms, on: replica, replica: 2}

settle: {within: 6s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - legal-transitions
  - recovers
  - money-conserved
  - resources-return
