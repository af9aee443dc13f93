name: mismatch
summary: Sends two different requests with one key at the same instant.
catches: >
  Servers that compare the body before they have locked the key, or never. Then both requests are executed, or one gets the answer to the other.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  retries:
    patient: {attempts: 8, backoff: fixed, base: 50ms, cap: 500ms}
  phases:
    - name: rivals
      shape: rivals
      clients: 4
      keys: 60
      duplicates: 4
      mix: {target: 1}
      deadline: 10s
      retry: patient
      bound: 40s

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - mismatch-rejected
  - recovers
  - someone-succeeds
  - evidence-agrees
