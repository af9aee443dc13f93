package combined

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// upgrade sets the fields that earlier releases did not save.
func (s *Saved) upgrade() {
	s.Network.Unnamed = s.Verdict.Unnamed
	for i := range s.Stages {
		stage := &s.Stages[i]
		d := verdict.Ask(result.SavedQuestions(stage.Open, stage.Questions)...)
		stage.Open, stage.Questions, stage.Skipped = d.Open, d.Questions, stage.Skipped || result.SavedAsSkipped(stage.NotRun)
		if stage.Execution != nil {
			stage.Execution.Settled = s.settledDuties(stage.Route)
		}
	}
}

// settledDuties returns the duties of a route that today's rules may open again. For target files before version 5,
// an obstacle excused a duty, and work that was doubled beyond a limit closed the duty of that limit.
func (s *Saved) settledDuties(route string) []duty.Duty {
	duties := s.Verdict.Duties
	for _, r := range s.Verdict.Routes {
		if r.Name == route {
			duties = r.Duties
		}
	}
	return slices.DeleteFunc(slices.Clone(duties), func(d duty.Duty) bool {
		return d.Status != duty.OutOfReach && (d.Kind != duty.Limit || d.Status != duty.Done)
	})
}
