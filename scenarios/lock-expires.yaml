name: lock-expires
summary: Locks in Redis expire while their requests are still in progress, as they do if a process stops for a moment.
catches: >
  Servers that rely on a lock alone, without a unique key in the database.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  retries:
    steady: {attempts: 6, backoff: fixed, base: 20ms, cap: 200ms}
  phases:
    - name: race
      shape: race
      clients: 24
      keys: 160
      duplicates: 3
      mix: {target: 1}
      deadline: 3s
      retry: steady
      bound: 25s

# The delay of every statement keeps requests at work for long enough to lose their locks.
faults:
  - {kind: statement-delay, at: 5ms, for: 3s, on: database, statement: ".", delay: 5ms, jitter: 40ms}
  - {kind: redis-expire, at: 10ms, for: 3s}

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - recovers
  - evidence-agrees
