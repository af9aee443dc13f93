name: stores-outage
summary: The stores beside the SQL database are out of reach and hang, while clients send requests and retry. Then half of the requests are sent again.
catches: >
  Services that execute requests although the store of the keys cannot be reached. Locks that stay because the command to free them was lost. Requests that wait for ever.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  retries:
    steady: {attempts: 4, backoff: exponential, base: 100ms, cap: 400ms}
  phases:
    - name: without
      shape: race
      at: 150ms
      clients: 24
      keys: 48
      duplicates: 3
      mix: {target: 1}
      deadline: 1s
      bound: 10s
    - name: traffic
      at: 3500ms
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
      at: 7700ms
      clients: 16
      duplicates: 2
      mix: {target: 1}
      deadline: 5s
      bound: 60s

# While the stores are refused, statements in the database take longer, so that duplicates meet there.
faults:
  - {kind: path-refuse, at: 100ms, for: 1500ms, on: store}
  - {kind: statement-delay, at: 100ms, for: 1500ms, on: database, statement: ".", delay: 5ms, jitter: 15ms}
  - {kind: path-hang, at: 4200ms, for: 800ms, on: store}
  - {kind: path-reset, at: 6s, for: 300ms, on: store, replica: 1}

max_late: 300ms

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - evidence-agrees
