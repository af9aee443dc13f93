package renew

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// mark is one thing that an operation has done. Marks only choose how a service is tested; they judge nothing.
type mark struct {
	table, column string
	detail        string // such as an amount; only operations from the same state have it in common
}

type marks map[mark]bool

// places are the marks that do not depend on the state.
func (m marks) places() marks { return m.where(func(k mark) bool { return k.detail == "" }) }

func (m marks) without(other marks) marks { return m.where(func(k mark) bool { return !other[k] }) }

func (m marks) within(other marks) marks { return m.where(func(k mark) bool { return other[k] }) }

func (m marks) covers(other marks) bool { return len(other.without(m)) == 0 }

func (m marks) where(keep func(mark) bool) marks {
	kept := marks{}
	for k := range m {
		if keep(k) {
			kept[k] = true
		}
	}
	return kept
}

// tables names those of the marks, sorted.
func (m marks) tables() (names []string) {
	for k := range maps.Keys(m.places()) {
		names = append(names, k.table)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// marksOf describes some changes. What expires counts only if nothing else has changed: a cache is filled only once.
func marksOf(changes []effect.Change) marks {
	lasts := slices.ContainsFunc(changes, func(c effect.Change) bool { return !c.Expires })
	m, added := marks{}, map[string]int{}
	for _, c := range changes {
		switch table := c.TableName(); {
		case c.Expires && lasts:
		case c.Old == nil || c.New == nil:
			added[table]++
			m[mark{table: table}], m[mark{table: table, detail: "row " + strconv.Itoa(added[table])}] = true, true
		default:
			for _, d := range slices.DeleteFunc(delta.Of(c.Old, c.New), isTouch) {
				m[mark{table: table}] = true
				if !c.Store.HoldsKeys() { // whose fields may have generated names
					m[mark{table: table, column: d.Path.Column}] = true
				}
				if by := amountOf(d); by != 0 {
					m[mark{table, d.Path.Column, strconv.FormatFloat(by, 'g', 9, 64)}] = true
				}
			}
		}
	}
	return m
}

// onlyOverwrites reports whether some changes add no row and move no number. Another value then names no new operation.
func onlyOverwrites(changes []effect.Change) bool {
	movesNumber := func(d delta.Delta) bool { return amountOf(d) != 0 }
	return !slices.ContainsFunc(changes, func(c effect.Change) bool {
		return c.Old == nil || c.New == nil || slices.ContainsFunc(delta.Of(c.Old, c.New), movesNumber)
	})
}

// isTouch reports whether a time has only moved to the present, in any time zone, as updated_at does.
func isTouch(d delta.Delta) bool {
	at, isTime := delta.Time(d.New)
	return isTime && d.Old != delta.Null && time.Since(at).Abs() < 40*time.Hour
}

// amountOf is by how much a number has moved. It is 0 for other values, and for the length of an array.
func amountOf(d delta.Delta) float64 {
	by := d.Difference()
	if by == nil || d.Path.Length || isTouch(d) {
		return 0
	}
	amount, _ := by.Float64()
	return amount
}
