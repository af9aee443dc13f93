package suite

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/workers"
)

// runWhole is Series.Run. If a worker dies with its share of the load, the others send the whole scenario once more. A
// running service gets new keys in each run.
func runWhole(ctx context.Context, series *run.Series, out *output, o run.Options, isLast bool) (verdict.Run, error) {
	judged, err := series.Run(ctx, o, isLast)
	var died *workers.DiedError
	if !errors.As(err, &died) || !died.Repeatable || ctx.Err() != nil {
		return judged, err
	}
	if !out.flags.Quiet && !out.flags.JSON {
		fmt.Fprintf(out.stdout, "%s: %v. The other workers send the whole scenario again, with new keys.\n", o.Scenario.Name, died)
	}
	o.Limits = died.Left
	o.Facts = append(slices.Clone(o.Facts), verdict.Fact{Name: "first try", Value: "not judged: " + died.Error()})
	return series.Run(ctx, o, isLast)
}
