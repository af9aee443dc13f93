package effect

import (
	"fmt"
	"math/big"
	"slices"
)

// isBalance reports whether each fresh request moves a lasting number by more than one, in a row that was there before.
func (m *Model) isBalance(a aspect) bool {
	moves := func(t *tally) bool { return t.existing && t.large }
	return a.quantity == amount && !m.expires[a.Table] && !m.exempt(a) && talliesOf(m.fresh, a).all(moves)
}

// addRefunds tells of balances that the service also moves by itself. If it does so during some fresh controls, they no
// longer show what one execution does, and almost any sum would lie within theirs.
func (m *Model) addRefunds(c *Comparison) {
	for _, a := range aspectsOf(m.fresh...) {
		if !m.isBalance(a) || m.facts.Declared.Shared {
			continue
		}
		if m.isBackground(a) {
			addLine(&c.NotChecked, fmt.Sprintf("what the service does to %s without a %s", a.Place, m.words().Request))
		}
		steps := func(w *measured) int { return w.of(a).ups + w.of(a).downs }
		plain := slices.MinFunc(m.fresh, func(v, w *measured) int { return steps(v) - steps(w) })
		disturbed := func(w *measured) bool {
			return steps(w) > steps(plain) && m.refunds(w, a.Place, plain.of(a).net.Sign())
		}
		if slices.ContainsFunc(m.fresh, disturbed) {
			addLine(&m.repeated, a.String())
			c.leaveOpen(m.notAttributed(a, Idle))
		}
	}
}

// refunds reports whether a transaction of a fresh control moves a balance against its usual direction, and updates the
// row of an earlier operation. A transaction that adds a row as each request does is that of the request itself.
func (m *Model) refunds(w *measured, balance Place, direction int) bool {
	type transaction struct{ reverses, marks, executes bool }
	now, seen := newClock(m.facts.Started, w.End), map[string]transaction{}
	reverses := func(to written) bool {
		step, isNumber := new(big.Rat).SetString(to.amount)
		return to.Place == balance && isNumber && step.Sign()*direction < 0
	}
	for i, c := range w.Changes {
		id, ofOperation := transactionOf(w.Changes, i), m.isInEachFresh(c, isNew)
		isOwn := slices.ContainsFunc(w.newRows(m.table(c)), func(r *row) bool { return r.id == c.Row })
		tx := seen[id]
		tx.reverses = tx.reverses || slices.ContainsFunc(m.writesOf(c, now), reverses)
		tx.marks, tx.executes = tx.marks || ofOperation && !isOwn, tx.executes || ofOperation && isNew(c)
		seen[id] = tx
	}
	for _, tx := range seen {
		if tx.reverses && tx.marks && !tx.executes {
			return true
		}
	}
	return false
}
