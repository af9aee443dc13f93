package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// reply is a step that has ended, with the whole first row of its result. That row may hold secrets, and is never saved.
type reply struct {
	schedule.Ended
	row []wire.Value
}

// replier is a Run that knows the replies to its steps.
type replier interface{ replies() []reply }

func (r *scheduleRun) replies() []reply {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.replied)
}

// FailedStatements lists the held steps of the latest schedule or crash point that got an error, or no answer.
func FailedStatements(s *Stage) (failed []string) {
	latest := s.latest.Load()
	if latest == nil {
		return nil
	}
	for _, r := range latest.replies() {
		if r.Code != "" || r.End != wire.Answered.String() {
			failed = append(failed, r.Step.SQL)
		}
	}
	return failed
}

// WroteAfterFault reports whether the request of the latest crash point has changed a store after its fault.
func WroteAfterFault(s *Stage) bool {
	r := s.latest.Load()
	if r == nil {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.wroteOpenly
}
