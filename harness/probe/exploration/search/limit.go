package search

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// SearchWithinLimit searches once more if a rate limit has spoilt schedules before it was known. Requests wait for it then.
func (x *Searcher) SearchWithinLimit(ctx context.Context, s explore.Scenario, o explore.Options) (schedule.Result, error) {
	for again := false; ; again = true {
		knew, before, _ := x.Limit.State()
		r, err := testbed.PastFirstExpiry(x.Bed.Logins, func() { x.compared = 0 }, func() (schedule.Result, error) {
			return explore.Search(ctx, x.System(s), o)
		})
		if !x.Opts.OneProcess && slices.ContainsFunc(r.Unseen, isLimited) { // no lock of another process is so quick
			x.Limit.Confirm()
		}
		known, after, gaveUp := x.Limit.State()
		if gaveUp != nil && errors.Is(err, gaveUp) {
			err = nil
		}
		if err != nil || !known || after == before || r.Violating > 0 {
			return r, err
		}
		if again || knew || gaveUp != nil || ctx.Err() != nil || !isInTime(o) {
			if gaveUp == nil && ctx.Err() == nil { // otherwise the runner has told the stage
				x.NoteRanOut(renew.Limits)
			}
			r.Unseen = slices.DeleteFunc(r.Unseen, isLimited)
			r.Complete, r.Doubted = false, false
			r.SetDoubts(verdict.Ask(result.Question{Kind: result.Unfinished, Text: throttle.TooLittle}))
			return r, nil
		}
		x.compared = 0
	}
}

func isLimited(u schedule.Unseen) bool {
	return u.Status == http.StatusTooManyRequests && (u.Class == "failed" || u.Class == "unknown")
}
