name: steady
summary: Sends requests to all routes at an even rate, without faults, and repeats some of them.
catches: >
  Routes that are too slow at the rate that you expect. With --p99, each route must keep the limit by itself.
suites: [full]

subject: {stale_after: 4s}

workload:
  phases:
    - name: steady
      shape: traffic
      loop: open
      rate: 100
      for: 3s
      clients: 400
      duplicates: 2
      mix: {target: 1}
      deadline: 10s
      bound: 30s

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - acked-durable
  - someone-succeeds
  - evidence-agrees
