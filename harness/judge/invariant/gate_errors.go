package invariant

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

const errorGateName = Undisturbed + " errors"

// errorTally counts the undisturbed attempts, and the errors among them.
type errorTally struct {
	delay    time.Duration // see Gates.Delay
	all      errorCount
	refusals []int
	steps    map[rampStep]errorCount
}

type errorCount struct{ attempts, errors int64 }

func (c errorCount) with(s gateSample) errorCount {
	return errorCount{c.attempts + 1, c.errors + int64(ones(s.failed))}
}

func (c errorCount) status(limit float64) result.Status {
	switch {
	case c.attempts == 0:
		return result.Inconclusive
	case exceeds(c.errors, c.attempts, limit):
		return result.Violated
	}
	return result.Held
}

func exceeds(errors, attempts int64, limit float64) bool {
	const rounding = 1e-12 // 7 of 1000 meets a limit of 0.7 %
	return float64(errors)/float64(attempts) > limit+rounding
}

func (t *errorTally) add(s gateSample) {
	if s.disturbed || s.timedOutWithin(t.delay) {
		return
	}
	if t.steps == nil {
		t.steps = map[rampStep]errorCount{}
	}
	if s.refusal != 0 && !slices.Contains(t.refusals, s.refusal) {
		t.refusals = append(t.refusals, s.refusal)
	}
	t.all, t.steps[s.step] = t.all.with(s), t.steps[s.step].with(s)
}

// judge compares the share of errors with a limit.
func (t *errorTally) judge(limit float64, ramps []verdict.Ramp) verdict.Gate {
	v := verdict.Gate{
		Name:    errorGateName,
		Status:  t.all.status(limit),
		Samples: t.all.attempts,
		Errors:  &verdict.GateErrors{Count: t.all.errors, Limit: limit, Refusals: slices.Sorted(slices.Values(t.refusals))},
		Break:   findBreak(ramps, func(step rampStep) result.Status { return t.steps[step].status(limit) }),
	}
	if v.Status == result.Inconclusive {
		v.Why = "no request was sent outside the faults"
	}
	return v
}
