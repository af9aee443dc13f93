name: storm
summary: Clients time out, disconnect, wait and retry with the same key. Some keys get many requests.
catches: >
  Servers that lose a key when the client disconnects, execute a request again because its first answer was lost, or give a retry another answer
  than the first request.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  retries:
    impatient: {attempts: 8, backoff: exponential, base: 20ms, cap: 400ms, retry_after: false}
  phases:
    - name: storm
      shape: storm
      clients: 12
      keys: 240
      hot: 0.15
      impatient: 0.4
      give_up: 15ms
      mix: {target: 1}
      deadline: 5s
      retry: impatient
      bound: 40s

settle: {within: 10s, every: 100ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - replay-fidelity
  - recovers
  - someone-succeeds
  - evidence-agrees
