package trials

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Soak runs a suite against a right target again and again, with other setups and seeds. Any violation is a false alarm.
type Soak struct {
	Target target.Target
	Suite  []scenarios.Scenario
	For    time.Duration // starts new runs for this time
	Runs   int           // stops after this many runs; 0 has no limit
	Seed   uint64        // of the first run; each further run uses the next
}

// Soak runs s, and calls each with every result, one call at a time.
func (r *Runner) Soak(ctx context.Context, s Soak, each func(Result) error) error {
	trials := s.trials()
	for end, n := time.Now().Add(s.For), 0; time.Now().Before(end) && (s.Runs == 0 || n < s.Runs) && ctx.Err() == nil; {
		var round []Trial
		for range r.Parallel {
			trial := trials[n%len(trials)]
			trial.Seed = s.Seed + uint64(n)
			round = append(round, trial)
			n++
		}
		if err := r.Run(ctx, round, each); err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}

// trials combines every scenario with every setup of the bundled server. The setup changes from one trial to the next.
func (s Soak) trials() (trials []Trial) {
	type setup struct {
		replicas            int
		isolation, strategy string
	}
	setups := []setup{
		{0, "", ""}, {2, "repeatable read", ""}, {4, "read committed", ""}, {2, "serializable", ""}, {1, "read committed", ""}, {4, "serializable", ""},
	}
	for _, strategy := range contract.Strategies[1:] {
		setups = append(setups, setup{strategy: strategy.Name})
	}
	for i := range len(s.Suite) * len(setups) {
		scenario := s.Suite[i%len(s.Suite)]
		with := setups[(i+i/len(s.Suite))%len(setups)]
		scenario.Subject.Strategy = with.strategy
		if !scenario.Subject.PgBouncer { // PgBouncer keeps no session for a client, and so no isolation level
			scenario.Subject.Isolation = with.isolation
		}
		if with.replicas > scenario.Subject.Replicas || (with.replicas > 0 && len(scenario.Faults) == 0) {
			scenario.Subject.Replicas = with.replicas // the faults of a scenario need all of its replicas
		}
		trials = append(trials, Trial{Target: s.Target, Scenario: scenario})
	}
	return trials
}
