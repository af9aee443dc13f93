name: gate
summary: Sends new and used keys while new orders are switched off.
catches: >
  Requests that are executed although new orders are switched off. Keys that cannot be used again after such a refusal.
suites: [full]

subject:
  stale_after: 4s
  replicas: 2
  deadline: 1s

workload:
  fixture: {users: 30, positions: 12, cash: "1000000.00"}
  phases:
    - name: before
      shape: race
      clients: 12
      keys: 36
      mix: {order: 6, close: 1, roll: 1, checkout: 2}
      deadline: 2s
      bound: 30s
    - name: replays-at-the-gate
      shape: again
      of: before
      at: 2100ms
      clients: 12
      deadline: 1s
      bound: 30s
    - name: fresh-at-the-gate
      shape: race
      clients: 12
      keys: 36
      duplicates: 2
      mix: {order: 6, close: 1, roll: 1}
      deadline: 1s
      bound: 30s
    - name: open-again
      shape: again
      of: before
      at: 4300ms
      clients: 12
      deadline: 1s
      bound: 30s

# What is judged lies a second inside the closing: closer by, a request may have passed before it.
faults:
  - {kind: flag, phase: replays-at-the-gate, at: 900ms, for: 3200ms, flag: new_orders_disabled, value: true}

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - replay-fidelity
  - legal-transitions
  - recovers
  - gates-respected
  - money-conserved
  - metrics-agree
