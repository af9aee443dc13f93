name: provider-outage
summary: The payment provider is slower than the stale threshold, then fails after charging, then is down, and the keys come again.
catches: >
  Charges that are made twice because the key is not forwarded, checkouts that stay in flight because the provider did.
suites: [outage, full]

subject:
  replicas: 2
  stale_after: 500ms
  deadline: 2500ms
  pool: 40
  store_pool: 40

workload:
  fixture: {users: 30, positions: 4, cash: "1000000.00"}
  phases:
    - name: slow
      shape: race
      at: 100ms
      clients: 30
      keys: 30
      mix: {checkout: 1}
      deadline: 400ms # the clients lose patience; the server and the provider go on
      bound: 5s
    - name: retire
      shape: again
      of: slow
      at: 900ms
      clients: 30
      deadline: 400ms
      bound: 5s
    - name: take-over
      shape: again
      of: slow
      clients: 30
      deadline: 3s
      bound: 5s
    - name: lying
      shape: race
      at: 2700ms
      clients: 10
      keys: 40
      duplicates: 2
      mix: {checkout: 1}
      deadline: 2s
      bound: 5s
    - name: down
      shape: race
      at: 3300ms
      clients: 10
      keys: 40
      duplicates: 2
      mix: {checkout: 1}
      deadline: 2s
      bound: 5s
    - name: again-lying
      shape: again
      of: lying
      at: 3900ms
      clients: 10
      deadline: 2s
      bound: 5s
    - name: again-down
      shape: again
      of: down
      clients: 10
      deadline: 2s
      bound: 5s

faults:
  - {kind: provider-slow, at: 50ms, for: 1500ms, delay: 1500ms}
  - {kind: provider-fail-after-acting, at: 2650ms, for: 500ms, share: 0.6}
  - {kind: provider-down, at: 3250ms, for: 500ms}

settle: {within: 6s, every: 100ms}

invariants:
  - at-most-once
  - acked-durable
  - replay-fidelity
  - legal-transitions
  - recovers
