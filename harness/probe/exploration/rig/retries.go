package rig

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// LongEnough is how long a key is asked for if more time would not change what is known.
const LongEnough = time.Second

// AskUntilFinal repeats every request that has no final answer yet, one after the other, all within a time limit. Each is repeated at least once.
func (x *Rig) AskUntilFinal(ctx context.Context, c explore.Case, plays []explore.Play, within time.Duration) []explore.Play {
	return x.AskUntil(ctx, c, plays, within, func(explore.Attempt) bool { return false })
}

// AskUntil is AskUntilFinal, which also ends at some answers.
func (x *Rig) AskUntil(ctx context.Context, c explore.Case, plays []explore.Play, within time.Duration, ends func(explore.Attempt) bool) []explore.Play {
	client, until := x.RetryClient(), time.Now().Add(within)

	// enough reports whether another request would show nothing new although the last answer is not final by itself: a service may refuse a completed
	// key with the status for keys in progress; it may repeat a stored failure without a marker; or its contract may not say what the answer means.
	// After one blocked key, waiting for another that has succeeded adds nothing either.
	enough := func(sent []explore.Attempt) bool {
		last := sent[len(sent)-1]
		if ends(last) || x.Ops.Limited() != nil || x.isKnownError(last) {
			return true
		}
		if last.Status == 0 {
			until = until.Add(explore.AwaitRestart(sent, func() { x.restartForRetry(ctx) }))
		}
		x.Jobs.Yield(ctx)
		succeeded := x.Aim == AtDuplicates || slices.ContainsFunc(plays, func(p explore.Play) bool {
			return slices.ContainsFunc(p.Sent, func(a explore.Attempt) bool { return contract.Success(a.Status) })
		})
		completed := x.Contract.RefusesCompleted(contract.Answer(client.Class(last)), last.Status)
		if succeeded && (completed || x.Stuck.Load() || x.Contract.Refuses(contract.OtherRequest, last.Status)) {
			return true
		}
		if asked := explore.AskedFor(sent); asked < LongEnough {
			if x.staysUnclear(client, last) { // the service may have a rate limit, so the pauses double
				_ = service.Pause(ctx, min(asked, LongEnough-asked))
			}
			return false
		}
		repeated := last.Status/100 == 5 && last.Status == sent[0].Status && bytes.Equal(last.Answer, sent[0].Answer)
		unclear := x.staysUnclear(client, last)
		if unclear && succeeded {
			x.Learn(calibration.Calibration{LastingRefusals: []string{lastingRefusal(last)}})
		}
		return repeated && x.Contract.ReplaysErrorsWithoutMarker() || unclear
	}
	for i, play := range plays {
		if last := len(play.Sent) - 1; last >= 0 && !client.Final(play.Sent[last]) {
			again := client.Settle(ctx, c, x.Request(c, target.Kind(play.Sent[0].Request)), max(time.Until(until), time.Millisecond), enough)
			plays[i].Sent = append(plays[i].Sent, again...)
		}
	}
	return plays
}
