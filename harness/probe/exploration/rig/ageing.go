package rig

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// ageing lets a claim expire at once, by setting its times back in the store. Like parking, that only ever acquits: at
// any doubt, the same runs again and really waits.
type ageing struct {
	Ages      bool // the test asks for it, and it has not failed
	Aged      bool // the claims of the open window were set back
	Outlasted bool // its key has stayed open at each age, or has no time that could age
	waitsOnce bool // the next claim gets its real time
	hasAged   bool // a retry has taken over an aged claim
}

// assumedOfAgeing is what a result rests on after that.
const assumedOfAgeing = "a claim ends by its times in the store alone. The test set them back instead of waiting"

// FirstAge is the first step. Each further one doubles the age, since a large step could also end the retention of a key.
const FirstAge = 2 * time.Second

// claimedKeys is what ageing needs of a rig.
type claimedKeys interface {
	WithRetry(context.Context, explore.Case, explore.Play) explore.Play
	IsOpen(explore.Play) bool

	waitsForClaim(play explore.Play, isHeld bool) bool
	backdate(ctx context.Context, by, age time.Duration) (found bool)
	Preview(ctx context.Context, f invariant.ScheduleFacts, plays []explore.Play, executions int) (_ invariant.Judgement, isNews bool)

	Learn(calibration.Calibration)
}

// AgeClaim retries a request that has no final answer, and lets up to some time pass for its claim. isHeld says that the
// first attempt is still at work, so that any answer but a final one comes from its claim.
func (x *Rig) AgeClaim(ctx context.Context, c explore.Case, play explore.Play, limit time.Duration, isHeld bool) explore.Play {
	if !x.Ages || !x.Observer.MayBackdate() || !x.IsOpen(play) {
		return play
	}
	if !isHeld { // see search.Searcher.StallInRounds
		x.Stage.PauseJobs(ctx)
	}
	return x.ageing.outlast(ctx, x, c, play, limit, isHeld)
}

func (x *Rig) waitsForClaim(play explore.Play, isHeld bool) bool {
	last := play.Sent[len(play.Sent)-1]
	return last.Status != 0 && x.Ops.Limited() == nil && x.IsOpen(play) && (isHeld || !x.staysUnclear(x.RetryClient(), last))
}

func (x *Rig) backdate(ctx context.Context, by, age time.Duration) bool {
	return x.Observer.AgeClaims(ctx, by, age)
}

// outlast ages a claim for as long as the retries are told to wait.
func (a *ageing) outlast(ctx context.Context, keys claimedKeys, c explore.Case, play explore.Play, limit time.Duration, isHeld bool) explore.Play {
	waits := func() bool { return keys.waitsForClaim(play, isHeld) }
	retry := func() { play = keys.WithRetry(ctx, c, play) }
	if retry(); waits() && service.Pause(ctx, service.SampleEvery) == nil { // the service may be about to free the key
		retry()
	}
	if !waits() {
		return play
	}
	if a.waitsOnce {
		a.waitsOnce = false
		return play
	}
	told, age := play.Sent[len(play.Sent)-1], time.Duration(0)
	for limit = limit.Truncate(time.Second); waits() && age < limit && ctx.Err() == nil; retry() {
		by := min(max(age, FirstAge), limit-age)
		if age += by; !keys.backdate(ctx, by, age) && !a.Aged {
			a.Outlasted = true
			return play
		}
		a.Aged = true
	}
	a.Outlasted = waits() && ctx.Err() == nil
	if a.Ages = !keys.IsOpen(play); a.Ages {
		a.hasAged = true
		news := calibration.Calibration{ClaimsAge: true}
		if told.Status/100 == 4 {
			news.Takeover = age + time.Duration(told.DoneNS)
		}
		keys.Learn(news)
	}
	return play
}

// DoubtsAgeing reports whether a window with aged claims must run again. A key that has also had its real time, and is
// still open, would only stay open once more.
func (a *ageing) DoubtsAgeing(ctx context.Context, keys claimedKeys, f invariant.ScheduleFacts, plays []explore.Play, executions int) bool {
	if !a.Aged {
		return false
	}
	a.Aged = false
	j, isNews := keys.Preview(ctx, f, plays, executions)
	if !a.Ages && slices.ContainsFunc(plays, keys.IsOpen) && !result.DoublesOrLoses(j.Violated...) {
		return false
	}
	a.waitsOnce, a.Ages = isNews, a.Ages && len(j.Violated) == 0
	return isNews
}
