name: provider-outage
summary: The payment provider is very slow, then fails after charging, is down, and sends invalid answers. Then the keys are sent again.
catches: >
  Charges that are made twice because the server does not send its key to the provider. Checkouts that stay in progress for ever because the
  provider did not answer.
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
      bound: 30s
    - name: retire
      shape: again
      of: slow
      at: 900ms
      clients: 30
      deadline: 400ms
      bound: 30s
    - name: take-over
      shape: again
      of: slow
      clients: 30
      deadline: 3s
      bound: 30s
    - name: lying
      shape: race
      at: 2700ms
      clients: 10
      keys: 40
      duplicates: 2
      mix: {checkout: 1}
      deadline: 2s
      bound: 30s
    - name: down
      shape: race
      at: 3300ms
      clients: 10
      keys: 40
      duplicates: 2
      mix: {checkout: 1}
      deadline: 2s
      bound: 30s
    - name: garbled
      shape: race
      at: 3900ms
      clients: 10
      keys: 20
      duplicates: 2
      mix: {checkout: 1}
      deadline: 2s
      bound: 30s
    - name: again-lying
      shape: again
      of: lying
      at: 4300ms
      clients: 10
      deadline: 2s
      bound: 30s
    - name: again-down
      shape: again
      of: down
      clients: 10
      deadline: 2s
      bound: 30s

faults:
  - {kind: provider-slow, at: 50ms, for: 1500ms, delay: 1500ms}
  - {kind: provider-fail-after-acting, phase: lying, at: 2650ms, for: 500ms, share: 0.6}
  - {kind: provider-down, phase: down, at: 3250ms, for: 500ms}
  - {kind: provider-garbled, phase: garbled, at: 3850ms, for: 350ms, share: 0.6}

settle: {within: 6s, every: 100ms}

invariants:
  - at-most-once
  - acked-durable
  - replay-fidelity
  - legal-transitions
  - recovers
