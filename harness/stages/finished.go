package stages

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe"
)

// finished has the stages that had a verdict before the service showed a further store, a quota or a rate limit. They
// stand if the next check sees the same execution.
type finished struct {
	inPlace *turn // a check that the next round takes over, and that the user has not seen; see keepCheck

	turns  []*turn
	failed []combined.Stage        // also those that do not stand, and so run again
	known  calibration.Calibration // when the last of them ended
}

// add takes a final result, and reports whether it is new.
func (f *finished) add(t *turn, known calibration.Calibration) bool {
	if slices.Contains(f.turns, t) {
		return false
	}

	if t.index > 0 && t.exit != verdict.ExitInconclusive && !t.Outside {
		f.turns, f.known = append(f.turns, t), known
	}
	if t.exit == verdict.ExitViolated {
		f.failed = append(f.failed, t.Stage)
	}
	return true
}

// takeCheck begins a round. It returns the last check if that round needs no other one; otherwise nil.
func (f *finished) takeCheck() *turn {
	check := f.inPlace
	f.inPlace = nil
	if check != nil {
		check.Setback = probe.Setback{}
	}
	return check
}

// sameExecution reports whether the stages have looked at all the work that a check sees now, and for long enough.
func sameExecution(then, now calibration.Calibration) bool {
	isNew := func(e duty.Effect) bool { return !slices.Contains(then.Effects(), e) }
	return then.Work != nil && now.Work != nil && now.Waits.Effects <= then.Waits.Effects && !slices.ContainsFunc(now.Effects(), isNew)
}

// orFinding keeps the earlier failure of a stage that has no newer result. Beside a pass, that failure is a question.
func (f *finished) orFinding(s combined.Stage, accepted []result.Accepted) combined.Stage {
	at := slices.IndexFunc(f.failed, func(old combined.Stage) bool { return old.Name == s.Name })
	switch {
	case at < 0:
	case s.NotRun != "":
		return f.failed[at]
	default:
		s.Ask(confirm.AfterChange(s.Exit(accepted), "it failed before the target file got a further line, but not afterwards; test again")...)
	}
	return s
}
