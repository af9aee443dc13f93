name: race
summary: Sends all duplicates of a key at the same instant, to all processes of the service.
catches: >
  Services that execute two duplicates at the same time, because they look for the key first and insert it later, ignore a conflict, lock the
  key in one process only, or save it after the work.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  retries:
    patient: {attempts: 8, backoff: fixed, base: 50ms, cap: 500ms}
  phases:
    - name: pairs
      shape: race
      clients: 4
      keys: 120
      duplicates: 2
      mix: {target: 1}
      deadline: 10s
      retry: patient
      bound: 40s
    - name: crowds
      shape: race
      clients: 1
      keys: 12
      duplicates: 12
      mix: {target: 1}
      deadline: 10s
      retry: patient
      bound: 40s

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - replay-fidelity
  - recovers
  - someone-succeeds
  - evidence-agrees
