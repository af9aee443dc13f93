name: outage
summary: The connection to the database is refused, hangs and breaks, the table of keys fails alone, and a process is killed, while clients send requests and retry. Then half of the requests are sent again, and new ones lose the database after each of their durable effects.
catches: >
  Services that execute a request whose key could not be saved. Keys that stay in progress for ever because an answer of the database was lost.
  Connection pools that do not recover.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  retries:
    steady: {attempts: 4, backoff: exponential, base: 100ms, cap: 400ms}
  phases:
    - name: without
      shape: race
      at: 200ms
      clients: 8
      keys: 24
      duplicates: 1
      mix: {target: 1}
      deadline: 2s
      bound: 10s
    - name: traffic
      at: 1s
      shape: traffic
      loop: open
      rate: 60
      arrivals: poisson
      for: 4s
      clients: 400
      duplicates: 2
      mix: {target: 1}
      deadline: 3s
      retry: steady
      bound: 25s
    - name: again
      shape: again
      of: traffic
      every: 2
      at: 5200ms
      clients: 16
      duplicates: 2
      mix: {target: 1}
      deadline: 5s
      bound: 60s
    - name: interrupted
      shape: race
      at: 5250ms
      replica: 1
      clients: 24
      keys: 24
      duplicates: 1
      mix: {target: 1}
      deadline: 15s
      bound: 10m

faults:
  - {kind: path-refuse, at: 100ms, for: 1300ms, on: database}
  - {kind: replica-kill, at: 700ms, for: 900ms, on: replica, replica: 1, optional: true}    # what it has accepted without the database must not be lost
  - {kind: keys-refuse, at: 2s, for: 600ms, optional: true}    # only if the controls show a table of keys
  - {kind: path-hang, at: 3s, for: 800ms, on: database}
  - {kind: path-reset, at: 4300ms, for: 300ms, on: database}    # of every process: the killed one may not be back yet
  - {kind: path-down-after-effects, at: 5250ms, for: 10ms, phase: interrupted, replica: 1}

max_late: 300ms

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - answer-store_down
  - evidence-agrees
