version: 1
name: race
summary: Sends all duplicates of a key at the same instant, to all processes of the service.
catches: |
  Services that execute two duplicates at the same time, because they look for the key first and insert it later, ignore a conflict, lock the key in one process only, or save it after the work.
suites:
- target
subject:
  replicas: 2
  stale_after: 4s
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
  retries:
    patient:
      attempts: 8
      backoff: fixed
      base: 50ms
      cap: 500ms
      retry_after: false
  phases:
  - name: pairs
    shape: race
    at: 0s
    loop: ""
    clients: 4
    rate: 0.0
    arrivals: ""
    for: 0s
    bound: 40s
    keys: 40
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
    retry: patient
    manners:
      cut_body: 0.0
      slow_body:
        share: 0.0
        over: 0s
      twin: 0.0
  - name: crowds
    shape: race
    at: 0s
    loop: ""
    clients: 1
    rate: 0.0
    arrivals: ""
    for: 0s
    bound: 40s
    keys: 4
    duplicates: 12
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
    retry: patient
    manners:
      cut_body: 0.0
      slow_body:
        share: 0.0
        over: 0s
      twin: 0.0
faults: []
settle:
  within: 10s
  every: 100ms
max_late: 0s
invariants:
- at-most-once
- acked-durable
- executed-not-refused
- replay-fidelity
- recovers
- someone-succeeds
- evidence-agrees
gates: []
