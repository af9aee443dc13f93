package effect

import (
	"math/big"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// bookings recognises a row that books an earlier one back, as the refund in a saga does.
type bookings struct {
	declared Declared
	names    *naming

	mixed bool                // the traffic also goes to other endpoints than the controls do
	signs map[signedForm]bool // the new rows with amounts that executions write
}

// negative matches a row that may hold a number below zero.
var negative = regexp.MustCompile(`:\s*"?-\d`)

// signedForm is a form of new rows, with the sign of one of their numbers.
type signedForm struct {
	table, form string
	at          path
	sign        int
}

// eachAmount visits the numbers of a new row that are not 0.
func (n *naming) eachAmount(c Change, visit func(signedForm, *big.Rat)) {
	if c.Old != nil || !c.Store.holdsRows() {
		return
	}
	v, table := delta.Flatten(c.New), n.table(c)
	form := n.formOf(c.Store, table, v)
	for _, at := range v.Paths() {
		if s := delta.Parse(v[at]); s.IsNumber() && s.N.Sign() != 0 {
			visit(signedForm{table, form, at, s.N.Sign()}, s.N)
		}
	}
}

// learnSigns notes which new rows with amounts an execution writes.
func (bk *bookings) learnSigns(fresh []*measured) {
	for _, w := range fresh {
		for _, c := range w.Changes {
			bk.names.eachAmount(c, func(f signedForm, _ *big.Rat) { bk.signs[f] = true })
		}
	}
}

// reversals finds each new row that a later transaction books back, together with that booking: a row that no execution
// writes, with the opposite amount.
func (bk *bookings) reversals(w *Window, changes []Change) map[int]*rule {
	if len(bk.signs) == 0 || w.Kind != Tested && w.Kind != Serial || bk.mixed {
		return nil
	}
	type booking struct {
		table, amount string
		at            path
	}
	open, found, signed := map[booking][]int{}, map[int]*rule{}, map[string]bool{}
	for _, c := range changes {
		signed[c.Table] = signed[c.Table] || c.Old == nil && negative.Match(c.New)
	}
	for i, c := range changes {
		if !signed[c.Table] {
			continue
		}
		bk.names.eachAmount(c, func(f signedForm, n *big.Rat) {
			if bk.signs[f] {
				b := booking{f.table, n.RatString(), f.at}
				open[b] = append(open[b], i)
				return
			}
			b := booking{f.table, new(big.Rat).Neg(n).RatString(), f.at}
			at := slices.IndexFunc(open[b], func(j int) bool {
				return found[j] == nil && transactionOf(changes, j) != transactionOf(changes, i)
			})
			if at >= 0 && found[i] == nil && !bk.declared.namesOnceIn(f.table) {
				found[i], found[open[b][at]] = byUndone, byUndone
				open[b] = slices.Delete(open[b], at, at+1)
			}
		})
	}
	return found
}
