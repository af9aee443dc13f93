// Package timer compares what the timers of a service do in its usual processes with what they do in a single one. It
// is pure.
package timer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/judge/decide"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// Facts are the changes on two testbeds that have had the same data and the same operation.
type Facts struct {
	Effects effect.Facts    `json:"effects"` // the controls of the check
	Request string          `json:"request"` // the body of the operation
	Watched time.Duration   `json:"watched"`
	Single  []effect.Window `json:"single"` // with one process of each kind, and no duplicate
	Usual   []effect.Window `json:"usual"`  // in equal parts of the time
	Shared  []Write         `json:"shared,omitempty"`
}

// Write is a step that has changed something in more than one process.
type Write struct {
	Text      string   `json:"text"`
	Processes []string `json:"processes"`
}

// Judge looks for places that the usual processes have changed more often. Their timers may have ticked once more, so
// any third of their time is compared with the whole time of the single process.
func (f Facts) Judge() (o result.Outcome) {
	o.Coverage.Tested = true
	o.Coverage.NotChecked = []string{fmt.Sprintf("timers that act later than %.0f s after the %s", f.Watched.Seconds(), f.Effects.Declared.Words().Request)}
	for _, line := range f.Effects.Missing {
		o.Questions = append(o.Questions, result.Question{Kind: result.Unfinished, Text: line})
	}
	if len(o.Questions) > 0 {
		return o
	}
	controls := effect.Classify(f.Effects)
	single := talliesOf(controls, f.Single)
	judged := map[effect.Place]bool{}
	for from := range f.Usual {
		until := min(from+max(len(f.Usual)/3, 1), len(f.Usual))
		for _, t := range talliesOf(controls, f.Usual[from:until]) {
			if !judged[t.place] && f.exceeds(t, single.of(t.place)) {
				judged[t.place] = true
				f.decide(&o, t, single.of(t.place))
			}
		}
	}
	for _, t := range talliesOf(controls, f.Usual) {
		if !judged[t.place] && len(single.of(t.place).changes) > 0 {
			o.Ledger = o.Ledger.Add(t.entry(result.AccountCompared))
		}
	}
	return o
}

// exceeds reports whether a tally may hold repeated work. A number that is no multiple was set, and not added to.
func (f Facts) exceeds(t, single *tally) bool {
	file := f.Effects.Declared
	switch {
	case t.place.In(slices.Concat(file.MayRepeat, file.Drafts)):
		return false
	case single.sum.Sign() == 0: // the single process has missed that tick
		return len(t.changes) > 1 && len(f.Shared) > 0
	case t.isNumber():
		return t.isMultipleOf(single)
	}
	return len(t.changes) > len(single.changes)
}

func (f Facts) decide(o *result.Outcome, t, single *tally) {
	file := f.Effects.Declared
	d := effect.Difference{Place: t.place, Store: t.changes[0].Store, During: effect.Tested, More: true, Usual: true, Class: effect.Ambiguous}
	d.Sentence = fmt.Sprintf("While time passed after one %s, timers made %s. In a single process, and without a retry, they made %s.",
		file.Words().Request, t, single)
	declared := t.place.In(slices.Concat(file.Once, file.OnceCalls, file.Counted))
	if single.sum.Sign() != 0 && len(f.Shared) > 0 && (declared || t.carries(f.amounts())) {
		d.Class = effect.Effect
	}
	decision := decide.About(d, file)
	o.Ledger = o.Ledger.Add(t.entry(decision.Account))
	switch decision.Account {
	case result.AccountQuestion:
		o.Questions = append(o.Questions, decision.Question)
	case result.AccountViolation:
		v := result.Violation{
			Invariant: "at-most-once", Harm: fmt.Sprintf("A timer made %s instead of %s", t, single.figure()), Sentence: d.Sentence,
			Expected: single.String(), Seen: t.String(), Cause: f.cause(t.place),
		}
		if !declared {
			v.Offer = decide.Declare(d, "it only counts or logs", result.FieldNotCompared)
		}
		o.Find(v)
	}
}

// cause names the timer by its write.
func (f Facts) cause(p effect.Place) string {
	at := slices.IndexFunc(f.Shared, func(w Write) bool { return strings.Contains(w.Text, p.Table) })
	if at < 0 {
		at = len(f.Shared) - 1
	}
	w := f.Shared[at]
	return fmt.Sprintf("A timer runs in %s, and each has sent: %.240s. Let the timer claim each piece of work first, "+
		"with a conditional update or a unique index, and skip what it did not get.", strings.Join(w.Processes, " and "), w.Text)
}
