package stages

import (
	"context"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// onlyCheck makes a function the check of all tests, and leaves them these other probes.
func onlyCheck(t *testing.T, check func(context.Context, *probe.Test, *probe.Turn), others ...probe.Probe) {
	all := probe.All
	t.Cleanup(func() { probe.All = all })
	plan := func(test *probe.Test) ([]probe.Stage, error) {
		return []probe.Stage{{Name: "check", Demand: probe.Checks, Run: func(ctx context.Context, turn *probe.Turn) error {
			check(ctx, test, turn)
			return nil
		}}}, nil
	}
	probe.All = append([]probe.Probe{{Plan: plan, Judge: all[0].Judge}}, others...)
}
