name: provider-times-out
summary: Other services that the server calls answer too late, lose their answers and are down, while clients send requests and retry. Then half of the requests are sent again.
catches: >
  Payments that are made twice because the provider did not get the key, or because the server treated a lost answer as a failure. Keys that
  cannot be used again after the provider was down.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  retries:
    steady: {attempts: 4, backoff: exponential, base: 100ms, cap: 400ms}
  phases:
    - name: traffic
      shape: traffic
      loop: open
      rate: 60
      arrivals: poisson
      for: 4s
      clients: 400
      duplicates: 2
      mix: {target: 1}
      deadline: 1s
      retry: steady
      bound: 25s
    - name: again
      shape: again
      of: traffic
      every: 2
      at: 4200ms
      clients: 16
      duplicates: 2
      mix: {target: 1}
      deadline: 5s
      bound: 60s

faults:
  - {kind: provider-slow-after-acting, at: 500ms, for: 700ms, delay: 1500ms} # longer than the clients wait
  - {kind: provider-fail-after-acting, at: 1700ms, for: 600ms, share: 0.5}
  - {kind: provider-garbled, at: 2500ms, for: 400ms, share: 0.5}
  - {kind: provider-down, at: 3200ms, for: 400ms}

max_late: 300ms

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - evidence-agrees
