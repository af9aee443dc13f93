package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

var moneyConserved = Invariant{
	ID:      "money-conserved",
	Meaning: "Balances and positions match the sum of the orders",
	Unit:    "users",
	Needs:   []EvidenceKind{NeedAccounts, NeedOrders},
	judge: func(ix *index, res *checked) {
		moved := map[int64]*evidence.Account{}
		for i := range ix.set.Orders {
			addOrder(moved, &ix.set.Orders[i])
		}
		closing := map[int64]*evidence.Account{}
		for i := range ix.set.Closing {
			closing[ix.set.Closing[i].User] = &ix.set.Closing[i]
		}
		for i := range ix.set.Opening {
			before := &ix.set.Opening[i]
			user := before.User
			after, still := closing[user]
			if !still { // erased with their account
				continue
			}
			res.countChecked()
			orders := cmp.Or(moved[user], &evidence.Account{})
			if want := before.CashCents + orders.CashCents; want != after.CashCents {
				res.addViolation(violation{
					User:     user,
					Sentence: fmt.Sprintf("User %d has %s in cash; opening balance and orders make %s.", user, cents(after.CashCents), cents(want)),
					Expected: fmt.Sprintf("%s + %s = %s", cents(before.CashCents), cents(orders.CashCents), cents(want)),
					Seen:     fmt.Sprintf("%s, %s off", cents(after.CashCents), cents(after.CashCents-want)),
				})
			}
			if before.Positions == nil || after.Positions == nil { // no positions query
				continue
			}
			symbols := maps.Clone(before.Positions)
			maps.Copy(symbols, orders.Positions)
			maps.Copy(symbols, after.Positions)
			for _, symbol := range slices.Sorted(maps.Keys(symbols)) {
				want, seen := before.Positions[symbol]+orders.Positions[symbol], after.Positions[symbol]
				if seen == want {
					continue
				}
				res.addViolation(violation{
					User:     user,
					Sentence: fmt.Sprintf("User %d holds %d of %s; opening position and orders make %d.", user, seen, symbol, want),
					Expected: fmt.Sprintf("%d %+d = %d", before.Positions[symbol], orders.Positions[symbol], want),
					Seen:     number(seen),
				})
			}
		}
	},
}

// addOrder adds an order to what its user's account changed by. An open order has moved nothing yet, a cancelled one moves nothing at all.
func addOrder(moved map[int64]*evidence.Account, o *evidence.Order) {
	a := moved[o.User]
	if a == nil {
		a = &evidence.Account{User: o.User, Positions: map[string]int64{}}
		moved[o.User] = a
	}
	a.CashCents += o.AmountCents
	if o.Status != "" && o.Status != "filled" {
		return
	}
	switch o.Side {
	case "buy":
		a.Positions[o.Symbol] += o.Quantity
	case "sell":
		a.Positions[o.Symbol] -= o.Quantity
	}
}

func cents(c int64) string {
	sign := ""
	if c < 0 {
		sign, c = "-", -c
	}
	return fmt.Sprintf("%s%d.%02d", sign, c/100, c%100)
}
