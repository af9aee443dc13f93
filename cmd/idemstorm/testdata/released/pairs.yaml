name: pairs
summary: Sends three keys twice.
catches: Keys that are ignored.
workload:
  phases:
    - {name: pairs, shape: race, clients: 1, keys: 3, duplicates: 2, mix: {target: 1}, deadline: 10s, bound: 40s}
invariants: [at-most-once, acked-durable, replay-fidelity]
