package probe

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/internal/probe/exploration"
)

// IsOfRequestsAlone reports whether the findings of a stage come from its requests, so that the number of workers cannot
// matter. That needs jobs which wait while a request runs.
func (o Outcome) IsOfRequestsAlone() bool {
	runsFreely := func(q verdict.Question) bool { return q.Kind == verdict.LateWork || q.Kind == verdict.Unordered }
	switch {
	case o.Orders != nil:
		return o.ordersAreOfRequests() && !slices.ContainsFunc(o.Orders.Doubts().All(), runsFreely)
	case o.Crashes != nil:
		return crashesAreOfRequests(*o.Crashes) && !slices.ContainsFunc(o.Crashes.Doubts().All(), runsFreely)
	}
	return false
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
