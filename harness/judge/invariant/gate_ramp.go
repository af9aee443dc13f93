package invariant

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// rampSteps is the number of equal parts of a ramp's time. Each is compared with the limits by itself.
const rampSteps = 20

// Ramp is a phase of a scenario whose rate changes evenly.
type Ramp struct {
	Phase    string
	From, To float64 // arrivals a second
	For      time.Duration
}

// rampStep is one part of a ramp. The zero value stands for all other traffic.
type rampStep struct {
	phase  string
	number int
}

// stepOf is the part of a ramp in which an operation is due.
func stepOf(ramps []Ramp, op plannedRequest) rampStep {
	for _, r := range ramps {
		if r.Phase == op.phase && r.For > 0 {
			return rampStep{r.Phase, int(min(op.due*rampSteps/r.For, rampSteps-1))}
		}
	}
	return rampStep{}
}

// begunRamps lists the ramps that have begun, as a report shows them. starts has the time of each by its phase.
func begunRamps(ramps []Ramp, starts map[string]int64) (list []verdict.Ramp) {
	for _, r := range ramps {
		if from, begun := starts[r.Phase]; begun {
			list = append(list, verdict.Ramp{Phase: r.Phase, FromNS: from, UntilNS: from + int64(r.For), From: r.From, To: r.To})
		}
	}
	return list
}

// findBreak returns the lowest rate of a ramp from which on a limit was exceeded and never kept again, so that a passing
// stall is no break. judge is inconclusive for a step that shows neither.
func findBreak(ramps []verdict.Ramp, judge func(rampStep) result.Status) (lowest *verdict.Break) {
	for _, r := range ramps {
		var found *verdict.Break
		kept := 0.0
		for _, n := range stepsByRate(r) {
			rateAt := func(step int) float64 { return r.From + (r.To-r.From)*float64(step)/rampSteps }
			rate := max(rateAt(n), rateAt(n+1))
			switch status := judge(rampStep{r.Phase, n}); {
			case status == result.Held:
				found, kept = nil, rate
			case status == result.Violated && found == nil:
				middle := r.FromNS + (r.UntilNS-r.FromNS)*int64(2*n+1)/(2*rampSteps)
				found = &verdict.Break{Phase: r.Phase, AtNS: middle, Kept: kept, Rate: rate}
			}
		}
		if found != nil && (lowest == nil || found.Rate < lowest.Rate) {
			lowest = found
		}
	}
	return lowest
}

func stepsByRate(r verdict.Ramp) (numbers []int) {
	for n := range rampSteps {
		numbers = append(numbers, n)
	}
	if r.To < r.From {
		slices.Reverse(numbers)
	}
	return numbers
}
