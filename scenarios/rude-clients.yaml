name: rude-clients
summary: Clients disconnect early, send half a body, send slowly, and send one request over two connections at the same instant.
catches: >
  Requests that are executed before they have arrived completely. Keys that cannot be used again after an incomplete request. Slow clients that
  block a key or a database connection. Races that need two duplicates at exactly the same time.
suites: [outage, full]

subject:
  replicas: 2
  stale_after: 3s
  handler_delay: 10ms

workload:
  fixture: {users: 60, positions: 12, cash: "1000000.00"}
  retries:
    stubborn: {attempts: 12, backoff: exponential, base: 60ms, cap: 400ms}
  phases:
    - name: twins
      shape: race
      clients: 4
      keys: 40
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      manners: {twin: 1}
      deadline: 4s
      retry: stubborn
      bound: 30s
    - name: rude
      shape: traffic
      loop: open
      rate: 70
      arrivals: poisson
      for: 4s
      clients: 400
      duplicates: 2
      refused: 0.1
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      impatient: 0.15
      give_up: 30ms
      manners: {cut_body: 0.25, slow_body: {share: 0.15, over: 500ms}, twin: 0.2}
      deadline: 4s
      retry: stubborn
      bound: 30s
    - name: crowds
      shape: race
      clients: 2
      keys: 16
      duplicates: 5
      mix: {order: 6, close: 1, roll: 1}
      manners: {cut_body: 0.3, slow_body: {share: 0.2, over: 150ms}, twin: 0.3}
      deadline: 4s
      retry: stubborn
      bound: 30s

max_late: 300ms

settle: {within: 12s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - nothing-unclaimed
  - replay-fidelity
  - replay-audited
  - legal-transitions
  - malformed-rejected
  - recovers
  - money-conserved
  - metrics-agree
