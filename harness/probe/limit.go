package probe

import (
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// limitTries bounds the runs of a stage that a rate limit may stop.
const limitTries = 3

// getPast returns what a stage has shown about a rate limit that has stopped it. helps says that restarts before that
// limit may let it end. Operations that overlap leave no moment for a restart.
func (t *Test) getPast(limit ratelimit.Limit, stage Stage, turn Turn, out Outcome) (news calibration.Calibration, helps bool) {
	known := turn.Known.Waits
	news.Waits.Allowance = allowanceOf(limit, known.Allowance, out.IsOfLoad())
	if !limit.InProcess || out.Exit(t.Target.Accept) == verdict.ExitViolated {
		return news, false
	}
	isSmaller := known.With(news.Waits).Allowance != known.Allowance
	tries, _ := t.limited.LoadOrStore(stage.Name, new(atomic.Int64))
	helps = limit.Inherited || isSmaller && (stage.Demand.Explores() || limit.Rewinds)
	if helps = helps && tries.(*atomic.Int64).Add(1) < limitTries; helps {
		t.TellOnce("limit", "The service has a rate limit (429), so the test goes on with new processes. "+
			"Raise the limit for a faster test, such as in start.env.")
	}
	return news, helps
}

// allowanceOf is the size of a limit; 0 if it shows none. Load does not show where a limit is kept.
func allowanceOf(limit ratelimit.Limit, known int, ofLoad bool) int {
	switch {
	case !limit.InProcess, ofLoad:
		return 0
	case known == 0, limit.Served < known, limit.Inherited:
		return limit.Served
	}
	return known - known/3 // the known size has left too little room
}
