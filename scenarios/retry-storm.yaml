name: retry-storm
summary: Clients time out, disconnect, wait and retry with the same key. Some keys get many requests.
catches: >
  Servers that lose a key when the client disconnects, execute a request again because its first answer was lost, or give a retry another answer
  than the first request.
suites: [quick, full]
fit: true

subject:
  replicas: 2
  stale_after: 3s
  handler_delay: 80ms # longer than give_up and the first waits together, so that retries meet their first request
  pool: 24
  store_pool: 24

workload:
  fixture: {users: 60, positions: 10, cash: "1000000.00"}
  retries:
    impatient: {attempts: 8, backoff: exponential, base: 20ms, cap: 400ms, retry_after: false}
    polite: {attempts: 4, backoff: exponential, base: 50ms, cap: 500ms, retry_after: true}
  phases:
    - name: storm
      shape: storm
      loop: closed
      clients: 32
      keys: 700
      hot: 0.15
      refused: 0.05
      impatient: 0.4
      give_up: 30ms
      mix: {order: 8, close: 1, roll: 1, checkout: 3}
      deadline: 2s
      retry: impatient
      bound: 30s
    - name: arrivals
      shape: storm
      loop: open
      rate: 200
      arrivals: poisson
      for: 1500ms
      clients: 128
      hot: 0.1
      impatient: 0.2
      give_up: 25ms
      mix: {order: 8, checkout: 2}
      deadline: 2s
      retry: polite
      bound: 30s

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - executed-not-refused
  - nothing-unclaimed
  - replay-fidelity
  - replay-audited
  - legal-transitions
  - recovers
  - money-conserved
  - metrics-agree
  - no-secrets
