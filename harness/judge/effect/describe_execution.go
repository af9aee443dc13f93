package effect

import (
	"fmt"
	"math/big"
	"slices"
)

// whatExecutionsDo says for each place what a fresh request does there.
func (ds *describer) whatExecutionsDo() map[Place]string {
	out := map[Place]string{}
	for _, a := range slices.Backward(ds.actions()) {
		out[a.Place] = "one execution " + a.text
	}
	return out
}

// action is what a fresh request does at one place.
type action struct {
	Place
	text string
}

func (ds *describer) actions() []action {
	var rows, values, calls []action
	isSet := map[Place]bool{} // to a certain value
	for _, a := range ds.controls.usual {
		fresh := talliesOf(ds.controls.fresh, a)
		if a.quantity == became { // these come before the aspects that ask
			isSet[a.Place] = true
		}
		if !fresh.all((*tally).nonzero) || a.quantity != added && !fresh[0].existing {
			continue
		}
		t := fresh[0]
		n := show(new(big.Rat).Abs(&t.net))
		count, often := n+" rows", n+" times"
		if n == "1" {
			count, often = "1 row", "once"
		}
		say := func(list *[]action, format string, args ...any) {
			*list = append(*list, action{a.Place, fmt.Sprintf(format, args...)})
		}
		switch store := ds.tables.stores[a.Table]; {
		case ds.tables.expires[a.Table] && ds.rules.exempt(a):
		case ds.controls.mailTitle(a.Table) != "":
			say(&calls, "sends the %s %s", ds.controls.mailTitle(a.Table), often)
		case store == Calls:
			say(&calls, "calls %s %s", a.Table, often)
		case a.Destination() != "":
			say(&calls, "publishes to %s %s", a.Destination(), often)
		case store == Messages:
			say(&calls, "sends %s %s", a.Table, often)
		case store == Files:
			say(&calls, "writes to the %s", a.Table)
		case store == Unnamed:
			say(&calls, "uses %s", a.Table)
		case a.quantity == added && ds.answers.keepsAnswers(a.Table):
			say(&rows, "stores its answer in %s", a.Table)
		case a.quantity == added:
			say(&rows, "adds %s to %s", count, a.Table)
		case a.quantity == removed:
			say(&rows, "deletes %s from %s", count, a.Table)
		case a.quantity == amount && t.net.Sign() < 0:
			say(&values, "takes %s from %s", n, a.Place)
		case a.quantity == amount:
			say(&values, "adds %s to %s", n, a.Place)
		case a.quantity == moved:
			say(&values, "moves %s between rows of %s", n, a.Place)
		case a.quantity == shift:
			say(&values, "moves %s by %.4g days", a.Place, float(&t.net))
		case a.quantity == became:
			say(&values, "sets %s to %s", a.Place, quote(a.value))
		case !isSet[a.Place]:
			say(&values, "sets %s", a.Place)
		}
	}
	return slices.Concat(rows, values, calls)
}
