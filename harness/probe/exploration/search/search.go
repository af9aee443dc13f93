// Package search plays the orders of the steps of duplicates, of jobs, or of a Subject. It takes a rig, and returns
// confirmed findings.
package search

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Search runs and judges the schedules of one scenario.
func (x *Searcher) Search(ctx context.Context, scenario explore.Scenario, o explore.Options) (schedule.Result, error) {
	o = x.Fitted(o, scenario)
	x.searching = true
	defer func() { x.searching = false }()
	return x.judged(ctx, scenario, func(s explore.Scenario) (schedule.Result, error) {
		if o.PastMinor {
			o = explore.WithProof(o, func(found *schedule.Schedule) bool { return x.confirmAtOnce(ctx, s, found) })
		}
		return x.SearchWithinLimit(ctx, s, o)
	})
}
