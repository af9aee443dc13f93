version: 1
name: pairs
summary: Sends three keys twice.
catches: Keys that are ignored.
suites: []
subject:
  replicas: 2
  stale_after: 30s
  deadline: 2s
  handler_delay: 0s
  pool: 16
  store_pool: 16
  isolation: ""
  strategy: ""
  standby: ""
  redis: false
  pgbouncer: false
  ttl: {}
workload:
  fixture:
    users: 0
    positions: 0
    cash: ""
  retries: {}
  phases:
  - name: pairs
    shape: race
    at: 0s
    loop: ""
    clients: 1
    rate: 0.0
    arrivals: ""
    for: 0s
    bound: 40s
    keys: 3
    duplicates: 2
    hot: 0.0
    refused: 0.0
    mix:
      target: 1
    of: ""
    every: 0
    replica: 0
    service: false
    hold: 0s
    stall: ""
    deadline: 10s
    give_up: 0s
    impatient: 0.0
    retry: ""
    manners:
      cut_body: 0.0
      slow_body:
        share: 0.0
        over: 0s
      twin: 0.0
faults: []
settle:
  within: 15s
  every: 200ms
max_late: 0s
invariants:
- at-most-once
- acked-durable
- replay-fidelity
gates: []
