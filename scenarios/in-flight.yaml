name: in-flight
summary: Stops the first request of each key between two statements, and sends duplicates meanwhile. Then it makes some requests slow, and repeats old ones.
catches: >
  Duplicates that are told that the payment failed while the first request still succeeds. Keys that are checked too early or saved too late.
  Different requests with the same key that are executed while the first one is in progress. Requests that the service gives up and still completes. Keys that are
  forgotten after seconds.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  retries:
    patient: {attempts: 1000, backoff: fixed, base: 40ms, cap: 500ms}
  phases:
    - name: held
      shape: held
      keys: 36
      duplicates: 3
      mix: {target: 1}
      deadline: 4s
      hold: 200ms
      bound: 30s
    - name: slow
      shape: stalled
      keys: 2
      duplicates: 2
      mix: {target: 1}
      deadline: 3s
      hold: 2200ms
      retry: patient
      bound: 30s
    - name: later
      shape: again
      at: 5s
      of: held
      every: 4
      clients: 4
      duplicates: 1
      mix: {target: 1}
      deadline: 4s
      bound: 30s

settle: {within: 10s, every: 50ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - someone-succeeds
  - answer-in_flight
  - answer-mismatch_in_flight
  - evidence-agrees
