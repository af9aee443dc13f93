package stages

import (
	"context"
	"testing"

	"github.com/idemstorm/idemstorm/harness/probe"
)

// onlyCheck makes a function the check of all tests, and leaves them these other probes.
func onlyCheck(t *testing.T, check func(context.Context, *probe.Test, *probe.Outcome), others ...probe.Probe) {
	all := probe.All
	t.Cleanup(func() { probe.All = all })
	plan := func(test *probe.Test) ([]probe.Stage, error) {
		return []probe.Stage{{Name: "check", Demand: probe.Checks, Run: func(ctx context.Context, _ probe.Turn) (out probe.Outcome, _ error) {
			check(ctx, test, &out)
			return out, nil
		}}}, nil
	}
	probe.All = append([]probe.Probe{{Plan: plan, Judge: all[0].Judge}}, others...)
}
