package effect

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// This file judges the rows that a repetition adds to a table with several kinds of rows; see rowKinds.

// findReplayRecord returns the kind of row by which the service audits a replay, as its profile demands: each
// repetition adds one such row, and no execution does. It is "" if several kinds fit, since the profile allows one.
func (m *Model) findReplayRecord() string {
	own := m.repetitions[:m.ownRepetitions()]
	if !m.facts.Declared.AuditsReplays || len(own) == 0 {
		return ""
	}
	var found []string
	for _, a := range aspectsOf(own...) {
		ofExecutions := talliesOf(m.fresh, a).some((*tally).nonzero)
		if a.quantity == added && m.kinds.isKind(a.Table) && !ofExecutions && !m.facts.Declared.ignores(a.Place) {
			found = append(found, a.Table)
		}
	}
	if len(found) != 1 {
		return ""
	}
	kind := found[0]
	isOther := func(w *measured) bool { return len(w.newRows(kind)) != 1 || m.addsAmount(w, kind) }
	if slices.ContainsFunc(own, isOther) || m.isKindOfMainRows(kind) || slices.Contains(m.facts.Declared.Once, kind) {
		return ""
	}
	return kind
}

// isKindOfMainRows reports whether a kind lies in the one table whose new row each answer names. An order that is
// marked "duplicate" may still be shipped.
func (m *Model) isKindOfMainRows(table string) bool {
	return m.kinds.isKind(table) && len(m.toldTables()) == 1 && m.toldTables()[m.kinds.stored(table)]
}

// repeatsAmount reports whether a new row of some kind has a number that its execution was asked for, or has
// booked. A number of the answer does not count, since the record of a replay may name the order that it repeats.
func (m *Model) repeatsAmount(w *measured, kind string) bool {
	first, booked := cmp.Or(m.firstOf(w), m.fresh[0]), map[string]bool{}
	for a, t := range first.tallies {
		if a.quantity == amount && t.existing {
			booked[show(new(big.Rat).Abs(&t.net))] = true
		}
	}
	ids := first.tablesByID(func(*row) bool { return true })
	isAmount := func(size string) bool { return (booked[size] || first.request.hasMember(size)) && ids[size] == nil }
	return len(w.numbersIn(kind, isAmount)) > 0
}

// repeatsKind reports whether each repetition writes the kind of row by which an execution records its work, such as a
// second "order_placed". That proves a fault only if the profile or the target file says that replays have their own kind.
func (m *Model) repeatsKind(table string) bool {
	own := m.repetitions[:m.ownRepetitions()]
	if !m.facts.Declared.AuditsReplays && !m.kinds[table].declared || len(own) == 0 || !m.recordsWork(table) {
		return false
	}
	return !slices.ContainsFunc(own, func(w *measured) bool {
		return !slices.ContainsFunc(w.newRows(table), func(again *row) bool {
			return slices.ContainsFunc(m.firstOf(w).newRows(table), func(first *row) bool { return m.isSameKind(first, again) })
		})
	})
}

// recordsWork reports whether each execution commits a row of a table together with its work, and names that work in it.
func (m *Model) recordsWork(table string) bool {
	_, repetitions := m.facts.singleRequests()
	repeated := countChanges(repetitions...)
	isWork := func(c Change) bool { return repeated[c.TableName()] == 0 }
	isApart := func(w *measured) bool { return !w.commitsWith(table, isWork) }
	return !slices.ContainsFunc(m.fresh, isApart) && m.namesOperation(table)
}

// isSameKind compares the column of kinds. Without one, the rows must agree in all the words that both have.
func (m *Model) isSameKind(first, again *row) bool {
	was, is := first.document().values(), again.document().values()
	if column, known := m.kinds[first.table]; known {
		return was[column.at] == is[column.at]
	}
	shared := slices.DeleteFunc(slices.Collect(maps.Keys(was)), func(at path) bool {
		return wordIn(was[at]) == "" || wordIn(is[at]) == "" || delta.Parse(was[at]).N != nil
	})
	return len(shared) > 0 && !slices.ContainsFunc(shared, func(at path) bool { return was[at] != is[at] })
}

// describeKind says which rows a kind stands for, such as `a row to audit_log whose action is "replay"`.
func (m *Model) describeKind(kind string) string {
	table := m.kinds.stored(kind)
	column, word, _ := strings.Cut(strings.TrimPrefix(kind, table+"."), "=")
	return fmt.Sprintf("a row to %s whose %s is %s", table, column, quote(word))
}
