package preflight

import (
	"fmt"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// fileControls holds what the controls of a check have changed.
const fileControls = "effects.json.gz"

// Controls is the judgement of what the controls of a check have changed.
type Controls struct {
	Facts      effect.Facts
	Questions  []result.Question
	Suspected  []result.Suspicion
	NotChecked []string
	Timers     speed.Timers // that still run afterwards
	Scheduler  bool         // see calibration.Work
	Ledger     result.Ledger
	Decisive   bool // see controls.Learner.Decides
	Gaps       []duty.Gap
	Delays     []string // see duty.Execution
}

func judgeControls(f effect.Facts) Controls {
	j := invariant.JudgeEffects(effect.Classify(f).Controls())
	c := Controls{Facts: f, Questions: j.Doubts().All(), NotChecked: j.NotChecked, Ledger: j.Ledger}
	for _, v := range j.Violated {
		c.Suspected = append(c.Suspected, suspicion(v))
	}
	return c
}

func suspicion(v schedule.Violation) result.Suspicion {
	text := fmt.Sprintf("%s: %s A run will report this as a violation", v.Invariant, v.Sentence)
	return result.Suspicion{Text: text, Checks: []string{v.Invariant}, Harms: v.Harms}
}

// suspicionOf is about a check whose harms are not known.
func suspicionOf(check, text string) result.Suspicion {
	return result.Suspicion{Text: check + ": " + text, Checks: []string{check}}
}

// Save writes the facts into the folder of the check.
func (c Controls) Save(dir string) error {
	return journal.Save(filepath.Join(dir, fileControls), c.Facts)
}

// RejudgeControls judges the facts in the folder of a check as they were saved, and with other declarations.
func RejudgeControls(dir string, declare func(*effect.Declared)) (then, now Controls, err error) {
	facts, err := journal.Load[effect.Facts](filepath.Join(dir, fileControls))
	if err != nil {
		return then, now, err
	}
	then = judgeControls(facts)
	declare(&facts.Declared)
	return then, judgeControls(facts), nil
}
