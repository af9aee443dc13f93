package probe

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/internal/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/internal/store/drivers"
)

// IsOfRequestsAlone reports whether the findings of a stage come from its requests, so that the number of workers cannot
// matter. That needs jobs which wait while a request runs, or two requests whose own steps have each done the work.
func (o Outcome) IsOfRequestsAlone() bool {
	runsFreely := func(q verdict.Question) bool { return q.Kind == verdict.LateWork || q.Kind == verdict.Unordered }
	switch {
	case o.DoubledByRequests:
		return true
	case o.Orders != nil:
		return o.ordersAreOfRequests() && !slices.ContainsFunc(o.Orders.Doubts().All(), runsFreely)
	case o.Crashes != nil:
		return crashesAreOfRequests(*o.Crashes) && !slices.ContainsFunc(o.Crashes.Doubts().All(), runsFreely)
	}
	return false
}

// isDoubledByRequests reports whether two requests have succeeded in a schedule without a job, and each has made an
// effect that the schedule doubles. s may be nil.
func isDoubledByRequests(s *schedule.Schedule, effects []duty.Effect) bool {
	if s == nil || exploration.HasJob(s) || len(s.Outcome.Violated) == 0 {
		return false
	}
	writes, succeeded := map[int][]schedule.Step{}, map[int]bool{}
	for _, taken := range s.Steps {
		for _, e := range taken.Ended {
			if e.Step.Writes && e.Code == "" && !e.None {
				writes[e.Step.Actor] = append(writes[e.Step.Actor], e.Step)
			}
		}
		for _, a := range taken.Answers {
			succeeded[a.Actor] = contract.Success(a.Status)
		}
	}
	harms, sources := result.HarmsOf(s.Outcome.Violated[0]), drivers.Sources()
	return succeeded[0] && succeeded[1] && slices.ContainsFunc(effects, func(e duty.Effect) bool {
		_, hasSteps := sources[e.Store]
		one := []duty.Effect{e}
		return hasSteps && slices.Contains(harms, result.Doubled(e.Table)) && sources.Reaches(writes[0], one) && sources.Reaches(writes[1], one)
	})
}

// ordersAreOfRequests is true for wrong answers in a schedule without a job, and for work that the requests have doubled.
func (o Outcome) ordersAreOfRequests() bool {
	r := o.Orders
	if r.Schedule == nil {
		return o.DoubledBeforeJobs
	}
	if exploration.HasJob(r.Schedule) || len(r.Afterwards) > 0 {
		return false
	}
	costs := func(c schedule.OutcomeCount) bool {
		return slices.ContainsFunc(c.Outcome.Violated, func(v schedule.Violation) bool { return !invariant.Minor(v.Invariant) })
	}
	return o.DoubledBeforeJobs || !slices.ContainsFunc(r.Outcomes, costs)
}

// crashesAreOfRequests is true if each finding follows a fault of the request, and is a wrong answer or lost work. A second
// worker may do a job again. It cannot do one that was never queued.
func crashesAreOfRequests(r schedule.CrashResult) bool {
	mayBeOfWorkers := func(v schedule.Violation) bool {
		return v.Invariant != "acked-durable" && !invariant.Minor(v.Invariant)
	}
	return len(r.Afterwards) == 0 && !slices.ContainsFunc(r.Points, func(p schedule.CrashPoint) bool {
		struckJob := r.Steps[p.Step-1].Actor > 0
		return len(p.Outcome.Violated) > 0 && (struckJob || slices.ContainsFunc(p.Outcome.Violated, mayBeOfWorkers))
	})
}
