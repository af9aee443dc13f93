package duty

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// A service may go on answering with success when a quota is full, because only its job looks at that quota. Trials in
// that state show nothing about the usual work.

// Usual is what the first two operations have done to the places that can run out. A nil Usual has no such place.
type Usual struct {
	totals  []total
	written map[written]bool
}

// total is a number. Without a column, it is a table whose rows only a later transaction adds or takes.
type total struct {
	effect.Place
	beside []writeKind // the other writes of its transaction
}

type writeKind struct {
	effect.Place
	inserts bool
}

type written struct {
	effect.Place
	text string
}

// UsualOf takes the changes of each operation.
func UsualOf(first, second []effect.Change) *Usual {
	u := Usual{written: textsIn(slices.Concat(first, second))}
	for _, c := range first {
		sameRow := slices.DeleteFunc(slices.Clone(second), func(d effect.Change) bool { return d.Row != c.Row })
		for _, m := range MovesIn(c.Table, c.Old, c.New) {
			if !c.Expires && hasMoved(sameRow, m.Place) {
				beside, _ := splitAt(first, c.Tx)
				u.totals = append(u.totals, total{m.Place, kindsOf(beside)})
			}
		}
	}
	u.totals = append(u.totals, laterTables(first, second)...)
	if len(u.totals) == 0 {
		return nil
	}
	return &u
}

// laterTables lists the tables that both operations change. Only one transaction may change each, and not the earliest.
func laterTables(first, second []effect.Change) (tables []total) {
	for i, c := range first {
		table := effect.Place{Table: c.Table}
		beside, others := splitAt(first, c.Tx)
		isLater := c.Tx != first[0].Tx && !hasMoved(first[:i], table) && !hasMoved(others, table)
		if isLater && !c.Leaves() && !c.Store.HoldsKeys() && hasMoved(second, table) {
			elsewhere := kindsOf(others)
			own := slices.DeleteFunc(kindsOf(beside), func(k writeKind) bool { return slices.Contains(elsewhere, k) })
			tables = append(tables, total{table, own})
		}
	}
	return tables
}

func splitAt(changes []effect.Change, tx string) (inside, others []effect.Change) {
	for _, c := range changes {
		if tx != "" && c.Tx == tx {
			inside = append(inside, c)
		} else {
			others = append(others, c)
		}
	}
	return inside, others
}

// WithoutJobs keeps only the numbers. A request that finds no room for its rows can say so in its answer.
func (u *Usual) WithoutJobs() *Usual {
	if u == nil {
		return nil
	}
	numbers := slices.DeleteFunc(slices.Clone(u.totals), func(t total) bool { return t.Column == "" })
	if len(numbers) == 0 {
		return nil
	}
	return &Usual{numbers, u.written}
}

// Spent names a place that two later operations have left alone; "" for none. A worker that has stopped would do so
// too. So both must have made another write of the same transaction, or have stored one text that is not usual.
func (u *Usual) Spent(one, other []effect.Change) string {
	if u == nil {
		return ""
	}
	declined, ofOther := false, textsIn(other)
	for w := range textsIn(one) {
		declined = declined || ofOther[w] && !u.written[w]
	}
	isInBoth := func(k writeKind) bool { return slices.Contains(kindsOf(one), k) && slices.Contains(kindsOf(other), k) }
	for _, t := range u.totals {
		if !hasMoved(slices.Concat(one, other), t.Place) && (declined || slices.ContainsFunc(t.beside, isInBoth)) {
			return t.String()
		}
	}
	return ""
}

func hasMoved(changes []effect.Change, p effect.Place) bool {
	return slices.ContainsFunc(changes, func(c effect.Change) bool {
		return p == effect.Place{Table: c.Table} || slices.ContainsFunc(MovesIn(c.Table, c.Old, c.New), func(m Move) bool { return m.Place == p })
	})
}

func kindsOf(changes []effect.Change) (kinds []writeKind) {
	for _, c := range changes {
		for _, w := range writesOf(c) {
			kinds = append(kinds, writeKind{w.Place, c.Old == nil})
		}
	}
	return kinds
}

// textsIn leaves out what has a digit, such as a time that two operations share by chance. It also leaves out net
// changes, which hide the usual states on the way.
func textsIn(changes []effect.Change) map[written]bool {
	texts := map[written]bool{}
	for _, c := range changes {
		for _, w := range writesOf(c) {
			if c.Tx != "" && !strings.ContainsAny(w.text, "0123456789") {
				texts[w] = true
			}
		}
	}
	return texts
}

// writesOf lists the new values of a row, such as "done" in exports.state. A deleted row has none.
func writesOf(c effect.Change) (writes []written) {
	if c.New == nil {
		return nil
	}
	for _, d := range delta.Of(c.Old, c.New) {
		writes = append(writes, written{effect.Place{Table: c.Table, Column: d.Path.String()}, d.New})
	}
	return writes
}
