package trials

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// luckScenario is the scenario that Runner.Luck runs.
const luckScenario = "two-clients"

// Luck is how often two clients make a variant break an invariant if nothing controls their order.
type Luck struct {
	Pairs int64 // keys, each sent once by two clients at one moment
	Hits  int64 // keys that were executed more than once
	Other int64 // violations of other invariants
}

// Luck measures what an ordinary concurrent test would find in a variant.
func (r *Runner) Luck(ctx context.Context, t target.Target, variant string, seed uint64) (Luck, error) {
	scenario, err := scenarios.Find(luckScenario)
	if err != nil {
		return Luck{}, err
	}
	done, err := r.run(ctx, Trial{Target: t, Variant: variant, Scenario: scenario, Seed: seed})
	if err != nil {
		return Luck{}, err
	}
	var luck Luck
	for _, f := range done.Run.Verdict.Findings {
		switch {
		case f.Invariant == "at-most-once":
			luck.Pairs, luck.Hits = f.Looked, f.Count
		case f.Status == result.Violated:
			luck.Other += f.Count
		}
	}
	return luck, nil
}
