version: 1
name: answers
summary: Tests each situation of the contract by itself, such as a replay, another body or a missing key.
catches: "Answers that differ from the contract: a replay without its marker, a different body that is accepted with a used key, a failure that is stored although it should not be (or the reverse), a missing or malformed key that is accepted, an answer that belongs to another user.\n"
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
  retries: {}
  phases:
  - name: situations
    shape: situations
    at: 0s
    loop: ""
    clients: 6
    rate: 0.0
    arrivals: ""
    for: 0s
    bound: 1m0s
    keys: 4
    duplicates: 0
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
  within: 5s
  every: 100ms
max_late: 0s
invariants:
- at-most-once
- acked-durable
- replay-fidelity
- evidence-agrees
- answer-fresh
- answer-replay
- answer-mismatch
- answer-after_4xx
- answer-after_5xx
- answer-missing_key
- answer-malformed_key
- answer-other_user
- answer-similar_key
- answer-respelled
- answer-corrected
- answer-other_request
gates: []
