package exploration

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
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
			if gaveUp == nil && ctx.Err() == nil { // otherwise the runner has told the stage
				x.noteRanOut(renew.Limits)
			}
			result.Unseen = slices.DeleteFunc(result.Unseen, isLimited)
			result.Complete, result.Doubted = false, false
			result.SetDoubts(verdict.Ask(verdict.Question{Kind: verdict.Unfinished, Text: throttle.TooLittle}))
			return result, nil
		}
		x.compared = 0
	}
}

// renewLimits precedes a trial. A new process gets one request, so that it takes the same steps as the old one.
func (x *rig) renewLimits(ctx context.Context) error {
	if !x.observer.Active() { // earlier keys may still settle
		return nil
	}
	renewed, err := x.rateLimit.Renew(ctx)
	for i := 0; i < len(renewed) && err == nil; i++ {
		_, err = x.verifier.Warm(ctx, x.plain(x.clients[renewed[i]-1], nil))
	}
	return err
}

// renewLimits is the same for requests that run together.
func (c *requestGroup) renewLimits(ctx context.Context) error {
	renewed, err := c.x.rateLimit.Renew(ctx)
	if err == nil && len(renewed) > 0 {
		err = c.x.ops.Begin(ctx, operation.Together, c.newKeys)
	}
	if err != nil || len(renewed) == 0 {
		return err
	}
	for request := range c.names {
		c.send(ctx, request)
	}
	_, err = c.end(ctx, nil)
	return err
}

// askPastLimit is askUntilFinal, which lets a new process answer if the retries have used up a rate limit. Otherwise no
// answer would show whether the key is still blocked. The end of waiting cuts no restart short.
func (x *rig) askPastLimit(ctx, waiting context.Context, c explore.Case, plays []explore.Play, within time.Duration) []explore.Play {
	until, server := time.Now().Add(within), x.retryServer()
	last := func() explore.Attempt { return plays[0].Sent[len(plays[0].Sent)-1] }
	stops := x.ops.Traits().WatchesLimits && x.observer.Active()
	for {
		plays = x.askUntil(waiting, c, plays, within, func(a explore.Attempt) bool { return stops && x.meetsLimit(a) })
		if !x.isOpen(plays[0]) || last().Status != http.StatusTooManyRequests || waiting.Err() != nil {
			return plays
		}
		renewed := false
		until = until.Add(explore.AwaitRestart(plays[0].Sent, func() { renewed = x.rateLimit.RenewForRetries(ctx, server) }))
		switch {
		case renewed:
			x.limit.Renew()
			plays[0] = x.withRetry(ctx, c, plays[0])
		case x.ops.Limited() != nil, !x.meetsLimit(last()):
			return plays
		case !stops:
			x.noteRanOut(renew.Limits)
			return plays
		default: // another key tells a limit from a key that is in use
			stops = false
			if !x.ops.Traits().Exclusive && x.keeper.Warm(ctx, warmUpOf(server, 1)) != nil {
				return plays // the end of the trial has the error
			}
		}
		within = time.Until(until)
		if within < longEnough {
			return plays
		}
	}
}

func (x *sender) meetsLimit(a explore.Attempt) bool {
	return contract.RateLimited(a.Status, contract.Answer(x.retryClient().Class(a)))
}

func isLimited(u schedule.Unseen) bool {
	return u.Status == http.StatusTooManyRequests && (u.Class == "failed" || u.Class == "unknown")
}
