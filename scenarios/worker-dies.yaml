name: worker-dies
summary: Kills each companion, such as a queue worker, right after it has committed a write, once for each kind of write. Its queue then gives the job to a worker again.
catches: >
  Jobs that pay again when they are repeated, because their worker died after the payment and before the job was marked as done. Jobs that are lost with their
  worker.
suites: [target]
fit: true

subject: {stale_after: 4s}

workload:
  phases:
    - name: jobs
      shape: race
      clients: 2
      keys: 40
      duplicates: 1
      mix: {target: 1}
      deadline: 5s
      bound: 20s

# It lasts until no new kind of write has come for a while.
faults:
  - {kind: worker-kill, at: 0s, for: 2s}

settle: {within: 12s, every: 150ms}

invariants:
  - at-most-once
  - acked-durable
  - executed-not-refused
  - recovers
  - evidence-agrees
