package invariant

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// errorTally counts the undisturbed attempts, and the errors among them.
type errorTally struct {
	delay            time.Duration // see Gates.Delay
	attempts, errors int64
}

func (t *errorTally) add(s gateSample) {
	if s.disturbed || s.timedOutWithin(t.delay) {
		return
	}
	t.attempts++
	if s.failed {
		t.errors++
	}
}

// judge compares the share of errors with a limit.
func (t errorTally) judge(limit float64) verdict.Gate {
	v := verdict.Gate{
		Name:    Undisturbed + " errors",
		Status:  verdict.Held,
		Samples: t.attempts,
		Errors:  &verdict.GateErrors{Count: t.errors, Limit: limit},
	}
	const rounding = 1e-12 // 7 of 1000 meets a limit of 0.7 %
	switch {
	case t.attempts == 0:
		v.Status, v.Why = verdict.Inconclusive, "no request was sent outside the faults"
	case float64(t.errors)/float64(t.attempts) > limit+rounding:
		v.Status = verdict.Violated
	}
	return v
}
