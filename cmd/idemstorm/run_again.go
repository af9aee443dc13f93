package main

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/scenarios"
)

// runAsPlanned is harness.Run. If --plan does not fit a built-in scenario, it may fit that of an earlier release.
func runAsPlanned(ctx context.Context, postgres *testbed.Postgres, o harness.Options) (verdict.Run, error) {
	run, err := harness.Run(ctx, postgres, o)
	if !errors.Is(err, harness.ErrOtherPlan) {
		return run, err
	}
	for _, o.Scenario = range scenarios.OfReleases(o.Ref) {
		if run, err := harness.Run(ctx, postgres, o); !errors.Is(err, harness.ErrOtherPlan) {
			return run, err
		}
	}
	return run, err
}
