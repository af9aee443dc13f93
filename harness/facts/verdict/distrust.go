package verdict

import "github.com/idemstorm/idemstorm/harness/facts/result"

// Distrust makes every judged finding and gate inconclusive, because the files of the run may have been changed since. Counterexamples are kept.
func (v *Verdict) Distrust(why string) {
	for i := range v.Findings {
		f := &v.Findings[i]
		if f.Status == result.NotJudged {
			continue
		}
		if f.Status == result.Violated {
			f.Why = "counterexamples were found in files that were changed since the run: " + why
		} else {
			f.Why = why
		}
		f.Status, f.Asked = result.Inconclusive, false
	}
	v.DistrustGates(why)
}

// DistrustGates makes every gate inconclusive.
func (v *Verdict) DistrustGates(why string) {
	for i := range v.Gates {
		v.Gates[i].Status, v.Gates[i].Why, v.Gates[i].Break = result.Inconclusive, why, nil
	}
}
