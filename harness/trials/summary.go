package trials

import "slices"

// Outcome compares the verdict of a trial with the right one.
type Outcome string

// The outcomes, from the best to the worst.
const (
	Clean        Outcome = "clean"        // a right server violated nothing
	Caught       Outcome = "caught"       // a broken server violated the expected invariant
	Inconclusive Outcome = "inconclusive" // a right server violated nothing, as far as it could be judged
	Failed       Outcome = "failed"       // there is no verdict, because of an error
	Missed       Outcome = "missed"       // a broken server did not violate the expected invariant, but perhaps others
	Accused      Outcome = "accused"      // a right server was accused of a violation
)

var outcomes = []Outcome{Clean, Caught, Inconclusive, Failed, Missed, Accused}

// Outcome returns the outcome of a trial.
func (r Result) Outcome() Outcome {
	switch {
	case r.Err != nil:
		return Failed
	case r.Invariant != "" && r.Right:
		return Caught
	case r.Invariant != "":
		return Missed
	case len(r.Violated) > 0:
		return Accused
	case r.Right:
		return Clean
	}
	return Inconclusive
}

// Summary is the result of the trials that differ only in their seed.
type Summary struct {
	Runs, Good int    // Good is the number of runs that were clean or caught
	Worst      Result // the first with the worst outcome
}

// Summarize returns the summaries in the order of the trials.
func Summarize(trials []Trial, results []Result) (out []Summary) {
	same := func(a, b Trial) bool { return a.name() == b.name() && a.Method() == b.Method() }
	results = slices.Clone(results)
	slices.SortStableFunc(results, func(a, b Result) int { return int(a.Seed) - int(b.Seed) })
	for i, t := range trials {
		if slices.ContainsFunc(trials[:i], func(earlier Trial) bool { return same(earlier, t) }) {
			continue
		}
		var s Summary
		for _, r := range results {
			if !same(r.Trial, t) {
				continue
			}
			outcome := r.Outcome()
			if s.Runs == 0 || slices.Index(outcomes, outcome) > slices.Index(outcomes, s.Worst.Outcome()) {
				s.Worst = r
			}
			if s.Runs++; outcome == Clean || outcome == Caught {
				s.Good++
			}
		}
		if s.Runs > 0 {
			out = append(out, s)
		}
	}
	return out
}
