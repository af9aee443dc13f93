name: errors
summary: The database refuses some statements, because of a timeout or a deadlock. Then half of the requests are sent again.
catches: >
  Failures that are stored and repeated for ever. Keys that stay locked after a failure. Rows that remain although the request failed.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  phases:
    - name: failing
      shape: race
      clients: 6
      keys: 90
      duplicates: 1
      mix: {target: 1}
      deadline: 5s
      bound: 20s
    - name: again
      shape: again
      of: failing
      every: 2
      at: 1800ms
      clients: 16
      duplicates: 2
      mix: {target: 1}
      deadline: 5s
      bound: 60s

faults:
  - {kind: error-share, at: 0s, for: 1500ms, on: database, code: "57014 40P01", share: 0.2}

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - evidence-agrees
