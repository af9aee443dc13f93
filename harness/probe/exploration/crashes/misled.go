package crashes

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// After a fault, a retry may get the very answer that follows a whole execution, although work is missing. A lock that
// ends by itself looks the same at first. So the client goes on asking for the time of a recovery. Work that is still
// missing then is lost.

// misledPoint is what outwait needs of a crashRun.
type misledPoint interface {
	IsLikeRepetition(explore.Attempt) bool
	missingWork(context.Context) []effect.Place
	retryUntilFinal(context.Context, explore.Case, []explore.Play) []explore.Play
	Patience() time.Duration
}

// outwaited has the places of each loss that has outlasted the time of a recovery. One such wait is enough for them.
type outwaited [][]effect.Place

// outwait retries for as long as the client is misled, and has time. It reports whether the client still is.
func (o *outwaited) outwait(ctx context.Context, x misledPoint, c explore.Case, plays []explore.Play) (_ []explore.Play, misled bool) {
	first := plays[0].Sent[0]
	for pause := service.SampleEvery; ; pause = min(2*pause, rig.LongEnough/2) {
		last := plays[0].Sent[len(plays[0].Sent)-1]
		if !x.IsLikeRepetition(last) {
			return plays, false
		}
		missing := x.missingWork(ctx)
		if len(missing) == 0 {
			return plays, false
		}
		if slices.ContainsFunc(*o, func(places []effect.Place) bool { return slices.Equal(places, missing) }) {
			return plays, true
		}
		retried := slices.IndexFunc(plays[0].Sent, func(a explore.Attempt) bool { return a.Settle })
		if retried >= 0 {
			first = plays[0].Sent[retried] // the fault had ended by then
		}
		if time.Duration(last.SentNS-first.SentNS) >= x.Patience() {
			*o = append(*o, missing)
			return plays, true
		}
		if service.Pause(ctx, pause) != nil {
			return plays, false
		}
		plays = x.retryUntilFinal(ctx, c, plays)
	}
}

// outwaitMisleading does that for a crash point that has ended without a success. end ends it once more.
func (x *crashRun) outwaitMisleading(ctx context.Context, c explore.Case, p *endedPoint, beside explore.SideEffects, end func() error) error {
	if x.Window == nil || slices.ContainsFunc(slices.Concat(beside.Plays, p.plays), x.Succeeded) {
		return nil
	}
	sent, misled := len(p.plays[0].Sent), false
	p.plays, misled = x.outwaited.outwait(ctx, x, c, p.plays)
	last := p.plays[0].Sent[len(p.plays[0].Sent)-1]
	if misled {
		x.Window.Misled = last.Shown()
	}
	p.isLikeRepetition = !misled && x.IsLikeRepetition(last)
	if len(p.plays[0].Sent) == sent {
		return ctx.Err()
	}
	return end()
}

// missingWork lists the places that lack a change which each execution makes.
func (x *crashRun) missingWork(ctx context.Context) []effect.Place {
	x.SettleOthers(ctx, x.Window)
	return lackingPlaces(slices.DeleteFunc(x.compareAsDone(ctx), func(d effect.Difference) bool { return !d.Usual }))
}

// retryUntilFinal lets the jobs run, and retries once. Another answer than that of a repetition gets its usual retries.
func (x *crashRun) retryUntilFinal(ctx context.Context, c explore.Case, plays []explore.Play) []explore.Play {
	x.Jobs.Yield(ctx)
	plays[0] = x.WithRetry(ctx, c, plays[0])
	return x.AskUntil(ctx, c, plays, x.Patience(), x.IsLikeRepetition)
}
