package probe

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/base/throttle"
	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/renew"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// The first request that a rate limit refuses shows its size, and stops one stage. That stage runs again, and so loses
// no more requests than the limit allows. From then on, package operation restarts a server before its limit.

// limitTries bounds the runs of one stage.
const limitTries = 3

func (t *Test) runWithinLimit(ctx context.Context, stage Stage, turn Turn) (Outcome, error) {
	if !t.Target.MayRewind() || t.RanOut == nil {
		return stage.Run(ctx, turn)
	}
	takeBack := MarkFolder(turn.Dir)
	for try := 1; ; try++ {
		turn.Known.Waits.Limits = new(operation.LimitWatch)
		out, err := stage.Run(ctx, turn)
		limit, met := turn.Known.Waits.Limits.Met()
		if !met || ctx.Err() != nil || limit.OfSetup && stage.Demand == Checks { // the check repairs a setup itself
			return out, err
		}
		if stage.Demand == Checks && turn.Pool.Reloaded() { // Run takes back what it has chosen
			return out, throttle.Error{}
		}
		known := turn.Known.Waits.Allowance
		if limit.InProcess && !out.IsOfLoad() { // load does not show where a limit is kept
			news := calibration.Calibration{Waits: operation.Waits{Allowance: allowanceAfter(limit, known)}}
			turn.Known = turn.Known.With(news)
			turn.Learn(news)
		}
		hasFailed := out.Exit(t.Target.Accept) == verdict.ExitViolated
		if hasFailed || try == limitTries || !restartHelps(stage.Demand, limit, turn.Known.Waits.Allowance != known) {
			if !hasFailed {
				turn.ranOut(renew.Limits)
			}
			out.Ask(verdict.Question{Kind: verdict.Unfinished, Text: throttle.TooLittle})
			return out, err
		}
		t.TellOnce("limit", "The service has a rate limit (429), so the test goes on with new processes. "+
			"Raise the limit for a faster test, such as in start.env.")
		if err := takeBack(); err != nil {
			return Outcome{}, err
		}
	}
}

// allowanceAfter leaves more room if a limit was met although its size was known.
func allowanceAfter(limit operation.Limit, known int) int {
	if known == 0 || limit.Served < known || limit.Inherited {
		return limit.Served
	}
	return known - known/3
}

// restartHelps reports whether a stage may get further if it runs again. isSmaller says that the limit is new, or
// smaller than was known. Operations that overlap leave no moment for a restart.
func restartHelps(d Demand, limit operation.Limit, isSmaller bool) bool {
	oneByOne := d.Explores() || limit.Rewinds
	return limit.InProcess && (limit.Inherited || oneByOne && isSmaller)
}
