// Package timer compares what the timers of a service do in its usual processes with what they do in a single one. It
// is pure.
package timer

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/decide"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Facts are the changes on two testbeds that have had the same data and the same operation.
type Facts struct {
	Effects effect.Facts    `json:"effects"` // the controls of the check
	Request string          `json:"request"` // the body of the operation
	Watched time.Duration   `json:"watched"`
	Single  []effect.Window `json:"single"` // with one process of each kind, and no duplicate
	Usual   []effect.Window `json:"usual"`  // in equal parts of the time
	Shared  []Write         `json:"shared,omitempty"`
	Fired   bool            `json:"fired,omitempty"`   // all timers are known, and each has fired
	Twinned []string        `json:"twinned,omitempty"` // the workers whose second process is a guess
}

// Write is a step that has changed something in more than one process.
type Write struct {
	Text      string   `json:"text"`
	Processes []string `json:"processes"`
}

// Judge looks for places that the usual processes have changed more often.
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
	for _, whole := range talliesOf(controls, f.Usual) {
		reference := single.of(whole.place)
		switch t := f.surplus(whole, reference); {
		case t != nil:
			f.decide(&o, t, reference)
		default:
			o.Ledger = o.Ledger.Add(whole.entry(result.AccountCompared))
		}
	}
	return o
}

// surplus returns the part of a tally that may hold repeated work; nil for none. The usual processes may have had one
// tick more, so any third of their time is compared with the whole time of the single one.
func (f Facts) surplus(whole, single *tally) *tally {
	file := f.Effects.Declared
	if whole.place.In(slices.Concat(file.MayRepeat, file.Drafts)) {
		return nil
	}
	third := max(len(f.Usual)/3, 1)
	for from := range f.Usual {
		if part := whole.between(from, from+third); f.exceeds(part, single) {
			return part
		}
	}
	isDoubled := len(whole.changes) >= 2*len(single.changes) && f.exceeds(whole, single)
	if isDoubled && single.lasts(third) && f.isWork(whole) { // one more tick cannot double the work of several
		return whole
	}
	return nil
}

func (f Facts) exceeds(t, single *tally) bool {
	more := len(t.changes) > len(single.changes)
	switch {
	case len(single.changes) == 0: // the single process may have missed that tick
		return more && f.Fired || len(t.changes) > 1 && len(f.Shared) > 0
	case t.isNumber() && single.sum().Sign() != 0: // a store may show two writes as one change
		times := new(big.Rat).Quo(t.sum(), single.sum())
		return times.Cmp(big.NewRat(1, 1)) > 0 && (more || times.IsInt())
	}
	return more
}

func (f Facts) isDeclared(t *tally) bool {
	file := f.Effects.Declared
	return t.place.In(slices.Concat(file.Once, file.OnceCalls, file.Counted))
}

func (f Facts) isWork(t *tally) bool {
	return f.isDeclared(t) || t.carries(f.amounts()) || f.finishesRowTwice(t)
}

// finishesRowTwice reports whether new rows name a row to which the timer gives a new state, and two processes have both
// written that state. A note of an attempt would stand beside a write that only one of them makes.
func (f Facts) finishesRowTwice(t *tally) bool {
	isState := func(d delta.Delta) bool { return delta.Parse(d.New).N == nil }
	for _, w := range f.Single {
		for _, c := range w.Changes {
			if c.Old == nil || c.New == nil || c.Table == t.place.Table || !slices.ContainsFunc(delta.Of(c.Old, c.New), isState) {
				continue
			}
			writesIt := func(w Write) bool {
				return strings.Contains(w.Text, c.Table) && !strings.Contains(w.Text, t.place.Table)
			}
			if t.namesTwice(strings.Trim(c.Row, `"`)) && slices.ContainsFunc(f.Shared, writesIt) {
				return true
			}
		}
	}
	return false
}

// tookMore reports whether the usual processes have changed more of the existing rows. Each may have taken its own
// part of a backlog.
func (f Facts) tookMore() bool {
	touched := func(windows []effect.Window) int {
		rows := map[[2]string]bool{}
		for _, w := range windows {
			for _, c := range w.Changes {
				if c.Old != nil && !c.Expires {
					rows[[2]string{c.Table, c.Row}] = true
				}
			}
		}
		return len(rows)
	}
	return touched(f.Usual) > touched(f.Single)
}

func (f Facts) decide(o *result.Outcome, t, single *tally) {
	file := f.Effects.Declared
	d := effect.Difference{Place: t.place, Store: t.changes[0].Store, During: effect.Tested, More: true, Usual: true, Class: effect.Ambiguous}
	d.Sentence = fmt.Sprintf("While time passed after one %s, timers made %s. In a single process, and without a retry, they made %s.",
		file.Words().Request, t, single)
	switch {
	case f.tookMore():
		d.Sentence += " Each process may have taken other rows; test with data in which no work is waiting."
	case len(single.changes) > 0 && len(f.Shared) > 0 && f.isWork(t):
		d.Class = effect.Effect
	}
	decision := decide.About(d, file)
	harm := fmt.Sprintf("A timer made %s instead of %s", t, single.figure())
	if decision.Account == result.AccountViolation && f.needsTwin(t.place) {
		decision.Account = result.AccountQuestion
		decision.Question = result.AskAboutTwins(f.Twinned, result.Violation{Invariant: "at-most-once", Harm: harm})
	}
	o.Ledger = o.Ledger.Add(t.entry(decision.Account))
	switch decision.Account {
	case result.AccountQuestion:
		o.Questions = append(o.Questions, decision.Question)
	case result.AccountViolation:
		v := result.Violation{
			Invariant: "at-most-once", Harm: harm, Sentence: d.Sentence,
			Expected: single.String(), Seen: t.String(), Cause: f.cause(t.place),
			Harms: result.Doubled(t.place.String() + " by a timer"),
		}
		if !f.isDeclared(t) {
			v.Offer = decide.Declare(d, "it only counts or logs", result.FieldNotCompared)
		}
		o.Find(v)
	}
}

// writeTo is the shared write that has most likely changed a place.
func (f Facts) writeTo(p effect.Place) Write {
	at := slices.IndexFunc(f.Shared, func(w Write) bool { return strings.Contains(w.Text, p.Table) })
	if at < 0 {
		at = len(f.Shared) - 1
	}
	return f.Shared[at]
}

// needsTwin reports whether only one process would have made that write without the guess.
func (f Facts) needsTwin(p effect.Place) bool {
	isTwin := func(process string) bool {
		worker, isSecond := strings.CutSuffix(process, " 2")
		return isSecond && slices.Contains(f.Twinned, worker)
	}
	senders := f.writeTo(p).Processes
	return slices.ContainsFunc(senders, isTwin) && len(senders) == 2
}

// cause names the timer by its write.
func (f Facts) cause(p effect.Place) string {
	w := f.writeTo(p)
	return fmt.Sprintf("A timer runs in %s, and each has sent: %.240s. %s", strings.Join(w.Processes, " and "), w.Text, cure)
}

const cure = "Let the timer claim each piece of work first, with a conditional update or a unique index, and skip what it did not get."
