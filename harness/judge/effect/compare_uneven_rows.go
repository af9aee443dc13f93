package effect

import "math/big"

// Executions may add different numbers of rows to a table, as when a bank declines some payouts:
//
//	one control:  a debit
//	another:      a debit and a reversal
//
// Two rows are then usual, and two debits are not. So the rows of such a table are also counted by their kind.

// doubledKind compares the rows that have a value which each fresh control inserts equally often. It returns nil
// unless the window has more of them. The surplus is that of the table, since the other rows may come or not.
func (c *comparer) doubledKind(rows aspect) *mismatch {
	if rows.quantity != added || !c.alike || talliesOf(c.controls.fresh, rows).constant() {
		return nil
	}
	for _, kind := range c.controls.usual {
		if kind.Table != rows.Table || !c.isKindOfRow(kind) {
			continue
		}
		found := c.outside(kind, talliesOf(c.controls.fresh, kind).bounds(c.got.Done, c.optional(kind)))
		if found != nil && found.isMore() {
			got := &c.got.of(rows).net
			surplus := new(big.Rat).Sub(found.got, found.want)
			return &mismatch{got: got, want: new(big.Rat).Sub(got, surplus)}
		}
	}
	return nil
}

// isKindOfRow is true for the value "debit" above, and false for a state that a job updates later.
func (c *comparer) isKindOfRow(a aspect) bool {
	if a.quantity != holds || c.rules.exempt(a) || c.queues.exchanged[a.Place] {
		return false
	}
	return talliesOf(c.controls.fresh, a).constant() && !talliesOf(c.controls.fresh, a.as(filled)).some((*tally).updated)
}
