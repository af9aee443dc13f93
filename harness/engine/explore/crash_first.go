package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// A short test runs its crash points in two parts. The first one needs no start, and shows most mistakes.

// FirstPoints returns a plan that gives each durable effect a lost answer and one error, and ends no process.
func FirstPoints(p CrashPlan) CrashPlan {
	p.onlyFirst = true
	p.Faults = slices.DeleteFunc(slices.Clone(p.Faults), func(f Fault) bool { return f.Strike != nil || f.atLaterWrites })
	return p
}

// WithoutPoints returns a plan that leaves out the points with some names, which have run before.
func WithoutPoints(p CrashPlan, names []string) CrashPlan {
	p.done = names
	return p
}

// keepFirst takes all other points out of some rounds.
func keepFirst(plan [rounds][]plannedPoint, steps []namedStep) [rounds][]plannedPoint {
	errorsOfClasses := slices.DeleteFunc(plan[classRound], func(p plannedPoint) bool {
		return p.fault.Action.Verb != wire.Fail || yieldsToCommit(p, steps)
	})
	plan[classRound], plan[restRound] = oneForFurtherSteps(errorsOfClasses, nil), nil
	return plan
}

// yieldsToCommit reports whether an error strikes before a commit only because that commit cannot raise it. The commit
// then has another one.
func yieldsToCommit(p plannedPoint, steps []namedStep) bool {
	for n := p.step; n < len(steps); n++ {
		if step := steps[n]; step.durable {
			return n > p.step && Named(p.fault).possible(n, step.Step)
		}
	}
	return false
}

func (c *crash) isDone(p plannedPoint) bool { return slices.Contains(c.plan.done, c.nameOf(p)) }
