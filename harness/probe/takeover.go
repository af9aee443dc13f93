package probe

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// If a claim expires, a slow request may commit after a retry has taken over its key. The crash points see claims
// expire, so a test can try that although the target file states no lock_lifetime.

// lacksOnlyLifetime reports whether a scenario holds requests, and would fit a target with a lock_lifetime.
func lacksOnlyLifetime(s scenarios.Scenario, t target.Target) bool {
	unstated := t.LockLifetime == ""
	t.LockLifetime = "1s"
	return unstated && s.NeedsHold() && s.CheckTarget(t) == nil
}

// stallInRounds holds one request at a time. Without a takeover, its stage is left out.
func (t *Test) stallInRounds(ctx context.Context, turn Turn) (Outcome, error) {
	keptOut := false
	out, err := t.inRounds(ctx, turn, CrashPoints+","+turn.StageName, func(ctx context.Context, x *search.Searcher) (r schedule.Result, err error) {
		r, keptOut, err = x.StallInRounds(ctx, t.Short)
		return r, err
	})
	out.tick(duty.Takeover, out.hasPlayed())
	if err == nil && keptOut && out.Orders.Exit() == verdict.ExitHeld {
		out.Orders, out.LeftOut = nil, true
		lifetime := cmp.Or(turn.Target.StaleAfter(), turn.Known.Takeover, turn.Known.Recovered)
		out.NotRun = fmt.Sprintf("no retry took over the key of a held request; if its claim lasts longer than %s, write that under lock_lifetime", lifetime.Round(time.Second))
	}
	return out, err
}
