package combined

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// wholeStage is the judgement of a stage with all its parts, as a test that is not short has it.
type wholeStage struct {
	StageVerdict
	route   string
	weight  int      // of the part that gives it its status; 0 if all parts are left out
	skipped []string // parts
}

func (r Result) wholeStages() (all []wholeStage) {
	for i, judged := range r.Judge().Stages {
		s := r.Stages[i]
		whole := wholeStage{StageVerdict: StageVerdict{Name: Whole(s.Name)}, route: s.Route}
		at := slices.IndexFunc(all, whole.is)
		if at < 0 {
			at = len(all)
			all = append(all, whole)
		}
		all[at].add(s, judged)
	}
	return all
}

func (w wholeStage) is(other wholeStage) bool { return w.Name == other.Name && w.route == other.route }

// add lets the stage pass only if no part is missing or has a finding.
func (w *wholeStage) add(part Stage, judged StageVerdict) {
	weight := 1
	switch {
	case part.Skipped:
		w.skipped = append(w.skipped, part.Name)
		return
	case part.LeftOut:
		return
	case judged.Status == result.Violated:
		weight = 5
	case judged.Status == result.Inconclusive:
		weight = 4
	case part.NotRun != "", len(judged.Findings) > 0:
		weight = 3
	case judged.Status == result.Held:
		weight = 2
	}
	w.Findings = append(w.Findings, judged.Findings...)
	if weight > w.weight {
		w.Status, w.weight = judged.Status, weight
	}
}

// comparesWith reports whether both tests have done the same work in the stage. A part of it suffices to show a failure.
func (w wholeStage) comparesWith(then wholeStage) bool {
	if w.weight == 0 || then.weight == 0 {
		return false
	}
	return slices.Equal(w.skipped, then.skipped) || len(then.skipped) == 0 && w.Status == result.Violated
}
