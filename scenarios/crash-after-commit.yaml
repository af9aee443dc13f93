name: crash-after-commit
summary: Kills a process of the service right after a commit, once for each kind of write, however long a request takes. The client retries.
catches: >
  Requests with several commits whose retry repeats a part of the work, or skips one.
suites: [target]

subject: {stale_after: 1s}

# The retries of all keys outlast the bound, so that a service which starts too slowly does not pass.
workload:
  retries:
    patient: {attempts: 120, backoff: fixed, base: 250ms, cap: 500ms}
  phases:
    - name: requests
      shape: race
      at: 50ms
      replica: 1
      clients: 1
      keys: 24
      duplicates: 1
      mix: {target: 1}
      deadline: 30s
      retry: patient
      bound: 10m

# It lasts until the phase has ended.
faults:
  - {kind: replica-kill-after-commit, at: 0s, for: 1s, phase: requests, replica: 1}

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - evidence-agrees
