name: few-keys
summary: The scenario race with a tenth of its requests, for tests.
catches: Services that execute two duplicates at the same time.

workload:
  retries:
    patient: {attempts: 8, backoff: fixed, base: 50ms, cap: 500ms}
  phases:
    - {name: pairs, shape: race, clients: 4, keys: 12, duplicates: 2, mix: {target: 1}, deadline: 10s, retry: patient, bound: 40s}
    - {name: crowds, shape: race, clients: 2, keys: 4, duplicates: 5, mix: {target: 1}, deadline: 10s, retry: patient, bound: 40s}

settle: {within: 10s, every: 100ms}

invariants: [at-most-once, acked-durable, executed-not-refused, replay-fidelity, recovers, evidence-agrees]
