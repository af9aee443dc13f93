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

// ageClaim retries a request that has no final answer, and lets up to some time pass for its claim. isHeld says that the
// first attempt is still at work, so that any answer but a final one comes from its claim.
func (x *rig) ageClaim(ctx context.Context, c explore.Case, play explore.Play, limit time.Duration, isHeld bool) explore.Play {
	waits := func() bool {
		last := play.Sent[len(play.Sent)-1]
		return last.Status != 0 && x.ops.Limited() == nil && x.isOpen(play) && (isHeld || !x.staysUnclear(x.retryClient(), last))
	}
	retry := func() { play = x.withRetry(ctx, c, play) }
	if !x.ages || !x.observer.MayBackdate() || !x.isOpen(play) {
		return play
	}
	if !isHeld { // see stall
		x.stage.PauseJobs(ctx)
	}
	if retry(); waits() && service.Pause(ctx, service.SampleEvery) == nil { // the service may be about to free the key
		retry()
	}
	if !waits() {
		return play
	}
	if x.waitsOnce {
		x.waitsOnce = false
		return play
	}
	told, age := play.Sent[len(play.Sent)-1], time.Duration(0)
	for limit = limit.Truncate(time.Second); waits() && age < limit && ctx.Err() == nil; retry() {
		by := min(max(age, firstAge), limit-age)
		if age += by; !x.observer.AgeClaims(ctx, by, age) && !x.aged {
			return play
		}
		x.aged = true
	}
	if x.ages = !x.isOpen(play); x.ages {
		x.hasAged = true
		news := calibration.Calibration{ClaimsAge: true}
		if told.Status/100 == 4 {
			news.Takeover = age + time.Duration(told.DoneNS)
		}
		x.learn(news)
	}
	return play
}

// doubtsAgeing reports whether a window with aged claims must run again. A key that has also had its real time, and is
// still open, would only stay open once more.
func (x *rig) doubtsAgeing(ctx context.Context, f invariant.ScheduleFacts, plays []explore.Play, executions int) bool {
	if !x.aged {
		return false
	}
	x.aged = false
	j, isNews := x.preview(ctx, f, plays, executions)
	if !x.ages && slices.ContainsFunc(plays, x.isOpen) && !result.DoublesOrLoses(j.Violated...) {
		return false
	}
	x.waitsOnce, x.ages = isNews, x.ages && len(j.Violated) == 0
	return isNews
}
