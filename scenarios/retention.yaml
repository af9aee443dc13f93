name: retention
summary: Removes old keys, and sends them again before and after they have expired.
catches: >
  Cleanup that uses another clock than that of the database. Keys that are kept longer or shorter than their endpoint promises. Keys that are
  executed again before they have expired.
suites: [full]

subject:
  stale_after: 4s
  replicas: 2

workload:
  fixture: {users: 30, positions: 12, cash: "1000000.00"}
  phases:
    - name: first
      shape: race
      clients: 12
      keys: 60
      duplicates: 2
      refused: 0.2
      mix: {order: 8, checkout: 2}
      deadline: 2s
      bound: 30s
    - name: old-age
      shape: again
      of: first
      at: 1500ms
      clients: 12
      duplicates: 2
      deadline: 2s
      bound: 30s
    - name: afterlife
      shape: again
      of: first
      at: 3s
      clients: 12
      duplicates: 2
      deadline: 2s
      bound: 30s
    - name: later
      shape: race
      clients: 12
      keys: 24
      mix: {order: 8, checkout: 2}
      deadline: 2s
      bound: 30s
    - name: later-again
      shape: again
      of: later
      clients: 12
      deadline: 2s
      bound: 30s

# An order's record lives 24 hours: at first all but half an hour of it passes, and then everything.
faults:
  - {kind: records-age, phase: old-age, at: 600ms, for: 50ms, by: 23h30m, run: cleanup}
  - {kind: records-expire, phase: afterlife, at: 2200ms, for: 50ms, state: final, run: cleanup}

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - legal-transitions
  - recovers
  - retention
  - money-conserved
