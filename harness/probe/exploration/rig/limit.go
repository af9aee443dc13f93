package rig

import (
	"context"
	"net/http"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// renewLimits precedes a trial. A new process gets one request, so that it takes the same steps as the old one.
func (x *Rig) renewLimits(ctx context.Context) error {
	if !x.Observer.Active() { // earlier keys may still settle
		return nil
	}
	renewed, err := x.RateLimit.Renew(ctx)
	for i := 0; i < len(renewed) && err == nil; i++ {
		_, err = x.Verifier.Warm(ctx, x.Plain(x.Clients[renewed[i]-1], nil))
	}
	return err
}

// AskPastLimit is AskUntilFinal, which lets a new process answer if the retries have used up a rate limit. Otherwise no
// answer would show whether the key is still blocked. The end of waiting cuts no restart short.
func (x *Rig) AskPastLimit(ctx, waiting context.Context, c explore.Case, plays []explore.Play, within time.Duration) []explore.Play {
	until, server := time.Now().Add(within), x.retryServer()
	last := func() explore.Attempt { return plays[0].Sent[len(plays[0].Sent)-1] }
	stops := x.Ops.Traits().WatchesLimits && x.Observer.Active()
	for {
		plays = x.AskUntil(waiting, c, plays, within, func(a explore.Attempt) bool { return stops && x.meetsLimit(a) })
		if !x.IsOpen(plays[0]) || last().Status != http.StatusTooManyRequests || waiting.Err() != nil {
			return plays
		}
		renewed := false
		until = until.Add(explore.AwaitRestart(plays[0].Sent, func() { renewed = x.RateLimit.RenewForRetries(ctx, server) }))
		switch {
		case renewed:
			x.Limit.Renew()
			plays[0] = x.WithRetry(ctx, c, plays[0])
		case x.Ops.Limited() != nil, !x.meetsLimit(last()):
			return plays
		case !stops:
			x.NoteRanOut(renew.Limits)
			return plays
		default: // another key tells a limit from a key that is in use
			stops = false
			if !x.Ops.Traits().Exclusive && x.Keeper.Warm(ctx, WarmUpOf(server, 1)) != nil {
				return plays // the end of the trial has the error
			}
		}
		within = time.Until(until)
		if within < LongEnough {
			return plays
		}
	}
}

func (x *sender) meetsLimit(a explore.Attempt) bool {
	return contract.RateLimited(a.Status, contract.Answer(x.RetryClient().Class(a)))
}
