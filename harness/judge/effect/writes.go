package effect

import (
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// write is a kind of change at one place.
type write struct {
	Place
	quantity quantity
}

// written is one write of a change.
type written struct {
	write
	amount string // "" if it has none
	form   string // of the other values; see formOf
}

// writesOf lists what a change does.
func (n *naming) writesOf(c Change, now clock) (list []written) {
	table := Place{Table: n.table(c)}
	switch {
	case c.Old == nil:
		return []written{{write: write{table, added}, form: n.formOf(c.Store, table.Table, delta.Flatten(c.New))}}
	case c.New == nil:
		return []written{{write: write{table, removed}}}
	}
	for _, u := range delta.Of(c.Old, c.New) {
		w := written{write: write{n.place(c.Store, table.Table, u.Path), changed}, form: wordIn(u.New)}
		if was, is := delta.Parse(u.Old), delta.Parse(u.New); was.IsNumber() && is.IsNumber() && !now.explains(was, is) {
			w.amount = new(big.Rat).Sub(is.N, was.N).String()
		}
		list = append(list, w)
	}
	return list
}

// formOf is what rows of one kind have in common: which values they have, and those that are words.
func (n *naming) formOf(store Store, table string, v values) string {
	var parts []string
	for at, text := range v {
		if !at.Element {
			parts = append(parts, n.place(store, table, at).Column+"="+wordIn(text))
		}
	}
	slices.Sort(parts)
	return strings.Join(slices.Compact(parts), null)
}

// wordIn is a text unless it has digits, as numbers, times and ids have.
func wordIn(text string) string {
	if hasDigit(text) {
		return ""
	}
	return text
}

// transactionOf names the transaction of the i-th change. Without one, each change stands alone.
func transactionOf(changes []Change, i int) string { return changes[i].transaction(i) }

func (c Change) transaction(i int) string {
	if c.Tx != "" {
		return string(c.Store.committer()) + c.Tx
	}
	return strconv.Itoa(i)
}

// isInEachFresh reports whether each fresh control has made some kind of change to the table of a change, so that no job
// has done it by chance.
func (n *naming) isInEachFresh(controls []Window, of Change, kind func(Change) bool) bool {
	table := n.table(of)
	return !slices.ContainsFunc(controls, func(w Window) bool {
		return w.Kind == Fresh && !slices.ContainsFunc(w.Changes, func(c Change) bool { return n.table(c) == table && kind(c) })
	})
}

func isNew(c Change) bool { return c.Old == nil }

func isAny(Change) bool { return true }

// transactions lists the kinds of writes in each transaction of a window. Stores without transactions are left out.
func (w *measured) transactions() map[string]map[write]bool {
	out, now := map[string]map[write]bool{}, w.now
	for i, c := range w.Changes {
		if c.Tx == "" {
			continue
		}
		tx := transactionOf(w.Changes, i)
		if out[tx] == nil {
			out[tx] = map[write]bool{}
		}
		for _, kind := range w.names.writesOf(c, now) {
			out[tx][kind.write] = true
		}
	}
	return out
}
