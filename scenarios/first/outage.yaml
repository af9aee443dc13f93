name: outage
summary: The way from the service to its database is refused, hangs and returns, during traffic with retries.
catches: >
  Services that act without a claim when the database is out, claims whose answer was lost and that stay in flight for ever, pools that do not
  come back.
suites: [target]

workload:
  retries:
    steady: {attempts: 4, backoff: exponential, base: 100ms, cap: 400ms}
  phases:
    - name: traffic
      shape: traffic
      loop: open
      rate: 60
      arrivals: poisson
      for: 4s
      clients: 200
      duplicates: 2
      mix: {target: 1}
      deadline: 3s
      retry: steady
      bound: 25s

faults:
  - {kind: path-refuse, at: 500ms, for: 900ms, on: database}
  - {kind: path-hang, at: 2s, for: 800ms, on: database}
  - {kind: path-reset, at: 3300ms, for: 300ms, on: database, replica: 1}

max_late: 300ms

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - recovers
  - answer-store_down
  - evidence-agrees
