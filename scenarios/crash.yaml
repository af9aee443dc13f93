name: crash
summary: Kills a process of the service during requests, starts it again, and sends half of the keys again. Then requests lose an answer, or their process, after each of their durable effects.
catches: >
  Keys that stay locked for ever after a crash. Keys that are saved after the work instead of before it. Locks that end with their process
  although its work is still committed. Requests with several commits whose retry repeats a part of the work, or skips one.
suites: [target]
fit: true

subject: {stale_after: 4s}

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
      every: 2
      at: 1800ms
      clients: 8
      duplicates: 2
      mix: {target: 1}
      deadline: 5s
      bound: 20s
    - name: lost-answers
      shape: race
      at: 1850ms
      replica: 1
      clients: 24
      keys: 24
      duplicates: 1
      mix: {target: 1}
      deadline: 15s
      bound: 10m
    - name: killed
      shape: race
      at: 1900ms
      replica: 1
      clients: 24
      keys: 24
      duplicates: 1
      mix: {target: 1}
      deadline: 15s
      bound: 10m

# The delay of every statement spreads the requests over all the places at which the kill can find them.
faults:
  - {kind: statement-delay, at: 50ms, for: 1200ms, on: database, replica: 1, statement: ".", delay: 20ms, jitter: 60ms}
  - {kind: replica-kill, at: 450ms, for: 200ms, on: replica, replica: 1}
  - {kind: path-cut-after-effects, at: 1850ms, for: 10ms, phase: lost-answers, replica: 1}
  - {kind: replica-kill-after-effects, at: 1900ms, for: 10ms, phase: killed, replica: 1}

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - evidence-agrees
