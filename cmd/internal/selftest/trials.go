package selftest

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// withRunner opens a runner of trials while use runs. dir takes the runs that are kept; "" keeps none. The error has its exit code.
func withRunner(ctx context.Context, dir string, parallel int, o testbed.PostgresOptions, use func(*trials.Runner) error) error {
	tidy, err := resultdir.Make(dir)
	if err != nil {
		return err
	}
	defer tidy()
	runner, err := trials.Open(ctx, dir, o)
	if err != nil {
		return exitcode.ByCause(err)
	}
	runner.Parallel = parallel
	err = errors.Join(use(runner), runner.Close())
	if ctx.Err() != nil {
		return exitcode.With(verdict.ExitInconclusive, errors.New("interrupted: trials that had not ended are not counted"))
	}
	return exitcode.ByCause(err)
}

// variantOf describes a variant of the zoo for the harness.
func variantOf(v zoo.Variant, server target.Target) trials.Variant {
	out := trials.Variant{Name: v.Name, Class: v.Class, Story: v.Story, Seen: v.Seen, Invariant: v.Invariant, Scenario: v.Scenario}
	if e := v.Explore; e != nil {
		out.Search = &trials.Search{
			Setup: rig.Options{
				Target: server, Variant: v.Name, Case: e.Case, Endpoint: e.Route, Requests: e.Requests, OneProcess: e.Shared,
			},
			Invariant: v.ExplorationInvariant(), Preemptions: e.Preemptions, Faults: e.Faults, Replayed: e.Replayed,
		}
	}
	return out
}
