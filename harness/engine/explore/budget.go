package explore

import (
	"math"
	"time"
)

// A search with a budget plays the same schedules on each machine. Its Time only says how its parts share that budget.

// WithBudget returns options whose search ends after a number of steps; 0 leaves it to Time. If a Rising search
// cannot play all schedules in that number, it plays those with one preemption, however many they are.
// Only Latest ends it earlier, and then its result is open.
func WithBudget(o Options, steps int) Options {
	o.budget = steps
	return o
}

// Budget is what WithBudget has set.
func Budget(o Options) int { return o.budget }

// scheduleCosts is what the beginning and the end of a schedule count, in steps.
const scheduleCosts = 10

// budgetUsed is why such a search has ended.
const budgetUsed = "stopped at the limit of its steps"

// checkBudget notes if the search has used the share of its budget that a part of its Time stands for.
func (s *search) checkBudget(within time.Duration) {
	s.extended = time.Since(s.began)
	switch {
	case !s.opts.Latest.IsZero() && time.Now().After(s.opts.Latest):
		s.stopped = StoppedAt(s.extended.Round(time.Second))
		s.open(s.stopped)
	case s.opts.Preemptions == Rising && s.needsBound():
	case s.opts.Preemptions == Rising && s.isPastBound():
		s.stopped = budgetUsed
	case s.spent >= int(math.Round(float64(s.opts.budget)*within.Seconds()/s.opts.Time.Seconds())):
		s.stopped = budgetUsed
	}
}

// neededBound is the number of preemptions that a Rising search must finish for a verdict.
func (o Options) neededBound() int {
	if o.budget > 0 {
		return few
	}
	return enough
}
