package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
)

// A short test gives most steps only one error. But many services handle a deadlock in their own way, and one that
// repeats only the failed statement loses the earlier writes of its transaction.

// Deadlocks returns copies of the deadlocks among some faults. In a plan with Short and ByClass, these strike each write
// after the first of a transaction.
func Deadlocks(faults []Fault) (deadlocks []Fault) {
	for _, f := range faults {
		isDeadlock := func(d store.Driver) bool { return d.Steps == f.Store && d.Deadlock == f.Name }
		if slices.ContainsFunc(drivers.All, isDeadlock) {
			f.atLaterWrites = true
			deadlocks = append(deadlocks, f)
		}
	}
	return deadlocks
}

// planDeadlocks returns the points of those copies, unless they are planned already.
func planDeadlocks(steps []namedStep, faults []Fault, planned []plannedPoint) (points []plannedPoint) {
	for _, f := range faults {
		if !f.atLaterWrites {
			continue
		}
		f.atLaterWrites = false
		for n, step := range steps {
			isPlanned := slices.ContainsFunc(planned, func(p plannedPoint) bool { return p.step == n && p.fault.Name == f.Name })
			if step.laterWrite && !isPlanned && f.possible(n, step.Step) {
				points = append(points, plannedPoint{fault: f, step: n})
			}
		}
	}
	return points
}
