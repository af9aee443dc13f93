package suite

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/workers"
	"github.com/idemstorm/idemstorm/scenarios"
)

// runWhole is runAsPlanned. If a worker dies with its share of the load, the others send the whole scenario once more. A
// running service gets new keys in each run.
func runWhole(ctx context.Context, postgres *testbed.Postgres, out *output, o run.Options) (verdict.Run, error) {
	run, err := runAsPlanned(ctx, postgres, o)
	var died *workers.DiedError
	if !errors.As(err, &died) || !died.Repeatable || ctx.Err() != nil {
		return run, err
	}
	if !out.flags.Quiet && !out.flags.JSON {
		fmt.Fprintf(out.stdout, "%s: %v. The other workers send the whole scenario again, with new keys.\n", o.Scenario.Name, died)
	}
	o.Limits = died.Left
	o.Facts = append(slices.Clone(o.Facts), verdict.Fact{Name: "first try", Value: "not judged: " + died.Error()})
	return runAsPlanned(ctx, postgres, o)
}

// runAsPlanned is harness.Run. If --plan does not fit a built-in scenario, it may fit that of an earlier release.
func runAsPlanned(ctx context.Context, postgres *testbed.Postgres, o run.Options) (verdict.Run, error) {
	r, err := run.Run(ctx, postgres, o)
	if !errors.Is(err, run.ErrOtherPlan) {
		return r, err
	}
	stops := o.Scenario.StopAtGate
	for _, o.Scenario = range scenarios.OfReleases(o.Ref) {
		o.Scenario.StopAtGate = stops
		if r, err := run.Run(ctx, postgres, o); !errors.Is(err, run.ErrOtherPlan) {
			return r, err
		}
	}
	return r, err
}
