package stages

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// finished has the stages that had a verdict before the service showed a further store, a quota or a rate limit. They
// stand if the next check sees the same execution.
type finished struct {
	turns []*turn
	known calibration.Calibration // when the last of them ended
}

// add takes a final result, and reports whether it is new.
func (f *finished) add(t *turn, known calibration.Calibration) bool {
	if slices.Contains(f.turns, t) {
		return false
	}
	if t.index > 0 && t.exit != verdict.ExitInconclusive && !t.Outside {
		f.turns, f.known = append(f.turns, t), known
	}
	return true
}

// restore gives a lane those results after its check, or forgets them.
func (f *finished) restore(l *lane, now calibration.Calibration) {
	if !sameExecution(f.known, now) {
		*f = finished{}
	}
	for _, t := range f.turns {
		n := slices.IndexFunc(l.plan, func(s probe.Stage) bool { return s.Name == t.Name })
		if n < 0 || l.turns[n] != nil {
			continue
		}
		learned := t.learned.Snapshot()
		learned.Explored = nil // it lacks the new store
		l.known.Add(learned)
		t.index, t.state = n, confirmed
		l.turns[n] = t
	}
}

// sameExecution reports whether the stages have looked at all the work that a check sees now, and for long enough.
func sameExecution(then, now calibration.Calibration) bool {
	isNew := func(e duty.Effect) bool { return !slices.Contains(then.Effects(), e) }
	return then.Work != nil && now.Work != nil && now.Waits.Effects <= then.Waits.Effects && !slices.ContainsFunc(now.Effects(), isNew)
}

// orFinding keeps the failure of a stage that has no newer result, because the next check has not ended.
func (f *finished) orFinding(s combined.Stage) combined.Stage {
	for _, t := range f.turns {
		if s.NotRun != "" && t.Name == s.Name && t.exit == verdict.ExitViolated {
			return t.Stage
		}
	}
	return s
}
