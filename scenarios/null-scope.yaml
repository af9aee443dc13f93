name: null-scope
summary: Sends requests without a user several times with one key. The database cannot compare such keys, so the endpoint must recognise duplicates in another way.
catches: >
  Servers that lose or refuse service calls because their keys have no user.
suites: [full]

subject:
  stale_after: 4s
  replicas: 2
  handler_delay: 3ms

workload:
  fixture: {users: 8, positions: 4, cash: "1000000.00"}
  phases:
    - name: service
      shape: race
      service: true
      clients: 8
      keys: 40
      duplicates: 4
      mix: {waitlist: 1}
      deadline: 2s
      bound: 30s
    - name: service-again
      shape: again
      of: service
      service: true
      clients: 8
      deadline: 2s
      bound: 30s
    - name: users
      shape: race
      clients: 8
      keys: 40
      duplicates: 3
      mix: {order: 4, checkout: 1}
      deadline: 2s
      bound: 30s

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - order-audit-match
  - acked-durable
  - recovers
