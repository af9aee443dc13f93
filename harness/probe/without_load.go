package probe

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
)

// withoutLoad stands in for a scenario if the request cannot be multiplied. It plays from the checkpoint what neither
// the orders nor the crash points show, and leaves the other scenarios out.
func (t *Test) withoutLoad(ctx context.Context, turn Turn) (Outcome, error) {
	switch of := turn.Target; {
	case turn.StageName == "race":
		out, err := t.inRounds(ctx, turn, turn.StageName, func(ctx context.Context, x *search.Searcher) (schedule.Result, error) {
			return x.RaceInRounds(ctx)
		})
		out.tick(duty.Race, out.hasPlayed())
		return out, err
	case turn.StageName == "outage":
		return t.crashAs(ctx, turn, crashes.LastingOutages())
	case turn.StageName == "stalled-worker" && of.StaleAfter() > 0:
		return t.stallInRounds(ctx, turn)
	}
	return leftOut("it needs many different operations, and each attempt begins with the same data"), nil
}
