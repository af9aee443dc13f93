package effect

import (
	"fmt"
	"math/big"
	"slices"
)

// addRefunds tells of balances that the service also moves by itself. If it does so during some fresh controls, they no
// longer show what one execution does, and almost any sum would lie within theirs.
func (cc *controlCheck) addRefunds(c *Comparison) {
	for _, a := range aspectsOf(cc.controls.fresh...) {
		if !cc.work.isBalance(a) || cc.declared.Shared {
			continue
		}
		if cc.timers.isBackground(a) {
			addLine(&c.NotChecked, fmt.Sprintf("what the service does to %s without a %s", a.Place, cc.declared.Words().Request))
		}
		steps := func(w *measured) int { return w.of(a).ups + w.of(a).downs }
		plain := slices.MinFunc(cc.controls.fresh, func(v, w *measured) int { return steps(v) - steps(w) })
		disturbed := func(w *measured) bool {
			return steps(w) > steps(plain) && cc.refunds(w, a.Place, plain.of(a).net.Sign())
		}
		if slices.ContainsFunc(cc.controls.fresh, disturbed) {
			addLine(&cc.baseline.repeated, a.String())
			c.leaveOpen(cc.describer.notAttributed(a, Idle))
		}
	}
}

// refunds reports whether a transaction of a fresh control moves a balance against its usual direction, and updates the
// row of an earlier operation. A transaction that adds a row as each request does is that of the request itself.
func (cc *controlCheck) refunds(w *measured, balance Place, direction int) bool {
	type transaction struct{ reverses, marks, executes bool }
	seen := map[string]transaction{}
	reverses := func(to written) bool {
		step, isNumber := new(big.Rat).SetString(to.amount)
		return to.Place == balance && isNumber && step.Sign()*direction < 0
	}
	for i, c := range w.Changes {
		id, ofOperation := transactionOf(w.Changes, i), cc.names.isInEachFresh(cc.facts.Controls, c, isNew)
		isOwn := slices.ContainsFunc(w.newRows(cc.names.table(c)), func(r *row) bool { return r.id == c.Row })
		tx := seen[id]
		tx.reverses = tx.reverses || slices.ContainsFunc(cc.names.writesOf(c, w.now), reverses)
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
