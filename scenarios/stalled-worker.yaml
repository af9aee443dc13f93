name: stalled-worker
summary: Stops requests between two statements until their locks have expired and a retry has taken over, and then lets them continue.
catches: >
  A process that was stopped, continues, and commits an order that a retry has already placed. A payment that is made again because the process
  died after its commit and before the answer was saved.
suites: [target]
fit: true

subject: {stale_after: 400ms, deadline: 5s}

workload:
  retries:
    patient: {attempts: 1000, backoff: fixed, base: 40ms, cap: 500ms}
  phases:
    - name: killed
      shape: stalled
      keys: 8
      stall: kill
      mix: {target: 1}
      deadline: 3s
      bound: 30s
    - name: stalled
      shape: stalled
      keys: 8
      duplicates: 3
      stall: pause
      mix: {target: 1}
      deadline: 3s
      hold: 200ms
      retry: patient
      bound: 10m

settle: {within: 10s, every: 50ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - zombie-fenced
  - evidence-agrees
