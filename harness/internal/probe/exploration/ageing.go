package exploration

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
)

// ageing lets a claim expire at once, by setting its times back in the store. Like parking, that only ever acquits: at
// any doubt, the same runs again and really waits.
type ageing struct {
	ages      bool // the test asks for it, and it has not failed
	aged      bool // the claims of the open window were set back
	waitsOnce bool // the next claim gets its real time
	hasAged   bool // a retry has taken over an aged claim
}

// assumedOfAgeing is what a result rests on after that.
const assumedOfAgeing = "a claim ends by its times in the store alone. The test set them back instead of waiting"

// firstAge is the first step. Each further one doubles the age, since a large step could also end the retention of a key.
const firstAge = 2 * time.Second

// claimedKeys is what ageing and parking need of a rig.
type claimedKeys interface {
	withRetry(context.Context, explore.Case, explore.Play) explore.Play
	isOpen(explore.Play) bool
	succeeded(explore.Play) bool
	waitsForClaim(play explore.Play, isHeld bool) bool
	backdate(ctx context.Context, by, age time.Duration) (found bool)
	preview(ctx context.Context, f invariant.ScheduleFacts, plays []explore.Play, executions int) (_ invariant.Judgement, isNews bool)
	slowClaim() time.Duration
	learn(calibration.Calibration)
}

// ageClaim retries a request that has no final answer, and lets up to some time pass for its claim. isHeld says that the
// first attempt is still at work, so that any answer but a final one comes from its claim.
func (x *rig) ageClaim(ctx context.Context, c explore.Case, play explore.Play, limit time.Duration, isHeld bool) explore.Play {
	if !x.ages || !x.observer.MayBackdate() || !x.isOpen(play) {
		return play
	}
	if !isHeld { // see stall
		x.stage.PauseJobs(ctx)
	}
	return x.ageing.outlast(ctx, x, c, play, limit, isHeld)
}

func (x *rig) waitsForClaim(play explore.Play, isHeld bool) bool {
	last := play.Sent[len(play.Sent)-1]
	return last.Status != 0 && x.ops.Limited() == nil && x.isOpen(play) && (isHeld || !x.staysUnclear(x.retryClient(), last))
}

func (x *rig) backdate(ctx context.Context, by, age time.Duration) bool {
	return x.observer.AgeClaims(ctx, by, age)
}

// outlast ages a claim for as long as the retries are told to wait.
func (a *ageing) outlast(ctx context.Context, keys claimedKeys, c explore.Case, play explore.Play, limit time.Duration, isHeld bool) explore.Play {
	waits := func() bool { return keys.waitsForClaim(play, isHeld) }
	retry := func() { play = keys.withRetry(ctx, c, play) }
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
		by := min(max(age, firstAge), limit-age)
		if age += by; !keys.backdate(ctx, by, age) && !a.aged {
			return play
		}
		a.aged = true
	}
	if a.ages = !keys.isOpen(play); a.ages {
		a.hasAged = true
		news := calibration.Calibration{ClaimsAge: true}
		if told.Status/100 == 4 {
			news.Takeover = age + time.Duration(told.DoneNS)
		}
		keys.learn(news)
	}
	return play
}

// doubtsAgeing reports whether a window with aged claims must run again. A key that has also had its real time, and is
// still open, would only stay open once more.
func (a *ageing) doubtsAgeing(ctx context.Context, keys claimedKeys, f invariant.ScheduleFacts, plays []explore.Play, executions int) bool {
	if !a.aged {
		return false
	}
	a.aged = false
	j, isNews := keys.preview(ctx, f, plays, executions)
	if !a.ages && slices.ContainsFunc(plays, keys.isOpen) && !result.DoublesOrLoses(j.Violated...) {
		return false
	}
	a.waitsOnce, a.ages = isNews, a.ages && len(j.Violated) == 0
	return isNews
}
