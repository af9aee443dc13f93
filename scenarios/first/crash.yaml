name: crash
summary: Kills a process of the service while its requests are under way, starts it again, and sends every key again.
catches: >
  Claims that nobody frees after a crash, records that are written after the work, claims that die with a process while the work they guard
  does not.
suites: [target]

workload:
  phases:
    - name: before
      shape: race
      at: 150ms
      replica: 1
      clients: 16
      keys: 48
      mix: {target: 1}
      deadline: 3s
      bound: 10s
    - name: again
      shape: again
      of: before
      at: 1800ms
      clients: 8
      duplicates: 2
      mix: {target: 1}
      deadline: 5s
      bound: 20s

# The delay of every statement spreads the requests over all the places at which the kill can find them.
faults:
  - {kind: statement-delay, at: 50ms, for: 1200ms, on: database, replica: 1, statement: ".", delay: 20ms, jitter: 60ms}
  - {kind: replica-kill, at: 450ms, for: 200ms, on: replica, replica: 1}

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - recovers
  - evidence-agrees
