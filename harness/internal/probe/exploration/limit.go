package exploration

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/renew"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// searchWithinLimit searches once more if a rate limit has spoilt schedules before it was known. Requests wait for it then.
func (x *Exploration) searchWithinLimit(ctx context.Context, s explore.Scenario, o explore.Options) (schedule.Result, error) {
	for again := false; ; again = true {
		knew, before, _ := x.limit.State()
		result, err := explore.Search(ctx, x.System(s), o)
		if !x.opts.OneProcess && slices.ContainsFunc(result.Unseen, isLimited) { // no lock of another process is so quick
			x.limit.Confirm()
		}
		known, after, gaveUp := x.limit.State()
		if gaveUp != nil && errors.Is(err, gaveUp) {
			err = nil
		}
		if err != nil || !known || after == before || result.Violating > 0 {
			return result, err
		}
		if again || knew || gaveUp != nil || ctx.Err() != nil || !isInTime(o) {
			x.noteRanOut(renew.Limits)
			result.Unseen = slices.DeleteFunc(result.Unseen, isLimited)
			result.Complete, result.Doubted = false, false
			result.SetDoubts(verdict.Ask(verdict.Question{Kind: verdict.Unfinished, Text: throttle.TooLittle}))
			return result, nil
		}
		x.compared = 0
	}
}

// askPastLimit lets a new process answer, if the retries have used up a rate limit that a restart renews. Otherwise no
// answer would show whether the key is still blocked.
func (x *Exploration) askPastLimit(ctx context.Context, c explore.Case, plays []explore.Play) []explore.Play {
	sent := plays[0].Sent
	if !x.isOpen(plays[0]) || sent[len(sent)-1].Status != http.StatusTooManyRequests {
		return plays
	}
	last := sent[len(sent)-1]
	if x.ops.RenewLimit(ctx, x.bed.Replicas[len(x.clients)-1]) {
		plays[0] = x.withRetry(ctx, c, plays[0])
	} else if contract.RateLimited(last.Status, contract.Answer(x.retryClient().Class(last))) {
		x.noteRanOut(renew.Limits)
	}
	return plays
}

func isLimited(u schedule.Unseen) bool {
	return u.Status == http.StatusTooManyRequests && (u.Class == "failed" || u.Class == "unknown")
}
