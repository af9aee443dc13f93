name: late-retry
summary: Sends each request again two seconds later, as a client does that was offline.
catches: Keys that are forgotten too soon.

workload:
  phases:
    - {name: first, shape: race, clients: 4, keys: 12, mix: {target: 1}, deadline: 10s, bound: 40s}
    - {name: later, shape: again, of: first, at: 2500ms, clients: 4, mix: {target: 1}, deadline: 10s, bound: 40s}

invariants: [at-most-once, acked-durable, recovers]
