package effect

import (
	"fmt"
	"math/big"
	"slices"
)

// OneRequest says what a fresh request does, such as "adds 1 row to orders" and "takes 25 from accounts.balance".
func (m *Model) OneRequest() []string {
	var rows, values, calls []string
	for _, a := range m.usual {
		fresh := talliesOf(m.fresh, a)
		if !fresh.all((*tally).nonzero) || a.quantity != added && !fresh[0].existing {
			continue
		}
		t := fresh[0]
		n := show(new(big.Rat).Abs(&t.net))
		count, often := n+" rows", n+" times"
		if n == "1" {
			count, often = "1 row", "once"
		}
		switch {
		case m.stores[a.Table] == Calls:
			calls = append(calls, fmt.Sprintf("calls %s %s", a.Table, often))
		case a.quantity == added && m.keepsAnswers(a.Table):
			rows = append(rows, "stores its answer in "+a.Table)
		case a.quantity == added:
			rows = append(rows, fmt.Sprintf("adds %s to %s", count, a.Table))
		case a.quantity == removed:
			rows = append(rows, fmt.Sprintf("deletes %s from %s", count, a.Table))
		case m.numbering[a.Place]:
			values = append(values, "keeps the latest id in "+a.String())
		case a.quantity == amount && t.net.Sign() < 0:
			values = append(values, fmt.Sprintf("takes %s from %s", n, a.Place))
		case a.quantity == amount:
			values = append(values, fmt.Sprintf("adds %s to %s", n, a.Place))
		case a.quantity == moved:
			values = append(values, fmt.Sprintf("moves %s between rows of %s", n, a.Place))
		case a.quantity == shift:
			values = append(values, fmt.Sprintf("moves %s by %.4g days", a.Place, float(&t.net)))
		case a.quantity == became:
			values = append(values, fmt.Sprintf("sets %s to %s", a.Place, quote(a.value)))
		case !slices.ContainsFunc(m.usual, func(u aspect) bool { return u.Place == a.Place && u.quantity == became }):
			values = append(values, "sets "+a.String())
		}
	}
	return slices.Concat(rows, values, calls)
}

// Numbered lists the tables that got rows from the changes.
func Numbered(changes []Change) (tables []string) {
	for _, c := range changes {
		if c.Old == nil {
			addLine(&tables, c.Table)
		}
	}
	return tables
}
