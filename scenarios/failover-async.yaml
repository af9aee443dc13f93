name: failover-async
summary: The database is killed, and its asynchronous standby takes over without the last half second. Then each key is sent again.
catches: >
  Keys that are executed twice although the first execution has survived. Orders without their audit rows or their keys, or the reverse.
  Requests that commit although the new database does not have their key. Orders of the last half second may be lost with asynchronous
  replication; the report lists them. Every other lost order is a violation.
suites: [outage, full]

subject:
  replicas: 2
  stale_after: 2s
  deadline: 1500ms
  handler_delay: 10ms
  pool: 10
  store_pool: 10
  standby: asynchronous

workload:
  fixture: {users: 60, positions: 20, cash: "1000000.00"}
  retries:
    steady: {attempts: 4, backoff: exponential, base: 100ms, cap: 400ms}
  phases:
    - name: traffic
      shape: traffic
      loop: open
      rate: 60
      arrivals: poisson
      for: 4s
      clients: 300
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 3s
      retry: steady
      bound: 30s
    - name: again
      shape: again
      of: traffic
      clients: 12
      deadline: 2s
      retry: steady
      bound: 30s

# Completions and audit rows come late, so that the crash falls between them and what they belong to wherever one transaction does not hold both.
faults:
  - {kind: statement-delay, at: 400ms, for: 2200ms, on: both, statement: "idempotency_keys\\s+SET status|INSERT INTO audit_log", delay: 250ms}
  - {kind: failover, at: 1500ms, for: 1800ms, lag: 500ms, on: postgres}

# When the database comes back, everybody connects anew at once. On a small machine that keeps the generator waiting too; what is judged here are
# faults of hundreds of milliseconds.
max_late: 500ms

settle: {within: 12s, every: 150ms}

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
