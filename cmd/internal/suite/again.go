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
)

// runWhole is run.Run. If a worker dies with its share of the load, the others send the whole scenario once more. A
// running service gets new keys in each run.
func runWhole(ctx context.Context, postgres *testbed.Postgres, out *output, o run.Options) (verdict.Run, error) {
	judged, err := run.Run(ctx, postgres, o)
	var died *workers.DiedError
	if !errors.As(err, &died) || !died.Repeatable || ctx.Err() != nil {
		return judged, err
	}
	if !out.flags.Quiet && !out.flags.JSON {
		fmt.Fprintf(out.stdout, "%s: %v. The other workers send the whole scenario again, with new keys.\n", o.Scenario.Name, died)
	}
	o.Limits = died.Left
	o.Facts = append(slices.Clone(o.Facts), verdict.Fact{Name: "first try", Value: "not judged: " + died.Error()})
	return run.Run(ctx, postgres, o)
}
