package cause

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// This file explains work that a transaction was meant to hold together.

const (
	repeatWhole = "After this error, repeat the whole transaction from its first statement, or fail the request."
	lockInOrder = "To avoid the deadlock, lock the rows in the same order everywhere."
)

// deadlocks are the errors of PostgreSQL and MySQL. conflicts adds the serialization failure. By each of them, the
// database ends one of two transactions.
var (
	deadlocks = []string{"40P01", "1213"}
	conflicts = slices.Concat(deadlocks, []string{"40001"})
)

// wentOnAfterRollback finds a request that lost a write by a conflict, and then committed only the rest of its work.
func (p played) wentOnAfterRollback() Cause {
	for i, taken := range p.Steps {
		for _, e := range taken.Ended {
			if !slices.Contains(conflicts, e.Code) {
				continue
			}
			later := p.where(func(a *access) bool { return a.Actor == e.Step.Actor && a.number > i+1 && a.durable > 0 })
			lost := p.where(func(a *access) bool {
				repeats := func(b *access) bool { return b.object == a.object && b.verb == a.verb }
				return a.Actor == e.Step.Actor && a.undone == i+1 && !slices.ContainsFunc(later, repeats)
			})
			if len(lost) > 0 && slices.ContainsFunc(later, (*access).isSQL) {
				return explain(repeatWhole, numbers(slices.Concat(later[:1], lost)),
					"The database rolled back the transaction of %s with the error %s, which undid %s. The service went on, and committed %s.",
					p.Actors[e.Step.Actor], e.Code, list(lost), list(later))
			}
		}
	}
	return Cause{}
}

// ignoredRollback reports whether a conflict has undone earlier writes, and the client got a success at once.
func (p crashed) ignoredRollback() bool {
	undone := func(a *access) bool { return a.InTransaction && a.number < p.Step }
	isLost := p.Outcome.Violated[0].Invariant == "acked-durable"
	return isLost && slices.Contains(conflicts, p.Fault) && succeeded(p.Saw) && slices.ContainsFunc(p.missing, undone)
}

// doubledAfterSteps finds a schedule whose steps commit the doubled row only once, because one request rolls back. The
// retry of that request is not held, so only the violation can name its writes.
func (p played) doubledAfterSteps() Cause {
	isDoubled := func(a *access) bool { return showsRowsOf(p.Outcome.Violated[0], a.object) }
	undone := p.first(func(a *access) bool { return a.undone > 0 && isDoubled(a) && p.twin(a) != nil })
	if undone == nil || p.partial || len(p.doubled()) > 0 {
		return Cause{}
	}
	kept := p.twin(undone)
	if p.first(func(a *access) bool { return a != kept && a.durable > 0 && a.object == kept.object }) != nil {
		return Cause{}
	}
	c := explain("", []int{kept.number, undone.number, undone.undone},
		"These steps commit %s only once, since %s rolled back in step %d.", list([]*access{kept}), p.Actors[undone.Actor], undone.undone)
	c.Conclusion = cmp.Or(p.retriedWrites(), "The second write came after them, from a retry or from work in the background.")
	return c
}

// retriedWrites is the sentence in which the probe names what a retry wrote after the schedule. It is "" without one,
// or if the steps themselves commit the doubled rows.
func (p played) retriedWrites() string {
	worst := p.Outcome.Violated[0]
	isShown := func(a *access) bool { return showsRowsOf(worst, a.object) || a.isCall() && byCall(worst) }
	if worst.Invariant != "at-most-once" || slices.ContainsFunc(p.doubled(), isShown) {
		return ""
	}
	return worst.Cause
}

// besideTransaction finds a doubled write that was committed while the struck transaction was open on another
// connection. It returns "" if there is none.
func (p crashed) besideTransaction(steps []schedule.Step) string {
	worst := p.Outcome.Violated[0]
	for _, a := range p.durable {
		if !a.isSQL() || worst.Invariant != "at-most-once" || !showsRowsOf(worst, a.object) {
			continue
		}
		wasOpen := func(undone *access) bool {
			isBeside := undone.Actor == a.Actor && undone.Store == a.Store && undone.Sender == a.Sender && undone.Conn != a.Conn
			return isBeside && beginOf(steps, undone) < a.number
		}
		if slices.ContainsFunc(p.missing, wasOpen) {
			return fmt.Sprintf("While its transaction was open, the service committed %s on another connection. "+
				"That write stayed after the rollback, and the retry repeated it.", list([]*access{a}))
		}
	}
	return ""
}

// beginOf is the number of the first step in the transaction of a write. It is beyond all steps without a transaction.
func beginOf(steps []schedule.Step, write *access) int {
	begin := len(steps) + 1
	for i, s := range slices.Backward(steps[:write.number]) {
		if s.Actor != write.Actor || s.Conn != write.Conn {
			continue
		}
		if beginning.MatchString(s.SQL) {
			return i + 1
		}
		if !s.InTransaction || ending.MatchString(s.SQL) {
			break
		}
		begin = i + 1
	}
	return begin
}
