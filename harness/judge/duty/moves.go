package duty

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Move is a number that an execution has changed in a row that was there before.
type Move struct {
	effect.Place
	Was, Is float64
	Limits  []string // the columns of that row whose values may leave no room for the same move again
}

// MovesIn compares two states of a row. A number that falls is its own limit, as a stock is. For one that rises, any
// other number may be the capacity. The column of a number inside JSON is its path, such as item.stock.
func MovesIn(table string, old, now []byte) (moves []Move) {
	before, after := delta.Numbers(old), delta.Numbers(now)
	for _, d := range delta.Of(old, now) {
		column := d.Path.String()
		m := Move{Place: effect.Place{Table: table, Column: column}, Was: before[column], Is: after[column]}
		if d.Difference() == nil || m.Was == m.Is || m.Was != delta.Parse(d.Old).Float() { // or an array has shifted
			continue
		}
		next := 2*m.Is - m.Was
		if next < 0 && m.Is >= 0 {
			m.Limits = []string{column}
		}
		for _, other := range ColumnsBetween(old, m.Is, next) {
			if before[other] == after[other] {
				m.Limits = append(m.Limits, other)
			}
		}
		moves = append(moves, m)
	}
	return moves
}

// ColumnsBetween lists those of a row that hold at least one number, and less than another.
func ColumnsBetween(row []byte, least, below float64) []string {
	numbers := delta.Numbers(row)
	maps.DeleteFunc(numbers, func(column string, n float64) bool { return n < least || n >= below })
	return slices.Sorted(maps.Keys(numbers))
}

// Step is by how much the number has risen.
func (m Move) Step() float64 { return m.Is - m.Was }

// TakesLast reports whether the same move again would lead below zero.
func (m Move) TakesLast() bool { return slices.Contains(m.Limits, m.Column) }

// MayBeFlag reports whether the number may only say yes or no, as that of a voucher for one use does.
func (m Move) MayBeFlag() bool { return min(m.Was, m.Is) == 0 && max(m.Was, m.Is) == 1 }

// UsesUp reports whether a change takes the last of a number that is no flag.
func UsesUp(c effect.Change) bool {
	return slices.ContainsFunc(MovesIn(c.Table, c.Old, c.New), func(m Move) bool { return m.TakesLast() && !m.MayBeFlag() })
}

// usualMoves lists those that are work, and that each fresh control has. One has limits only if each control has met some.
func usualMoves(model *effect.Model, facts effect.Facts, ledger result.Ledger) (moves []Move) {
	first := true
	for _, w := range facts.Controls {
		if w.Kind != effect.Fresh {
			continue
		}
		own := movesOfWork(model, w, ledger)
		if first {
			moves, first = own, false
		}
		moves = slices.DeleteFunc(moves, func(m Move) bool {
			return !slices.ContainsFunc(own, func(other Move) bool { return other.Place == m.Place })
		})
		for i, m := range moves {
			if !slices.ContainsFunc(own, func(other Move) bool { return other.Place == m.Place && len(other.Limits) > 0 }) {
				moves[i].Limits = nil
			}
		}
	}
	return moves
}

func movesOfWork(model *effect.Model, w effect.Window, ledger result.Ledger) (moves []Move) {
	created := map[[2]string]bool{}
	for _, c := range w.Changes {
		row := [2]string{c.Table, c.Row}
		created[row] = created[row] || c.Old == nil
		if !created[row] && !c.Expires {
			place, _ := model.PlaceOf(c, "")
			moves = append(moves, MovesIn(place.Table, c.Old, c.New)...)
		}
	}
	return slices.DeleteFunc(moves, func(m Move) bool { return !holdsWork(ledger, m.String()) })
}

// grown lists the tables to which a fresh control adds a row that is work. Their number may have a limit.
func grown(model *effect.Model, facts effect.Facts, ledger result.Ledger) (tables []string) {
	for _, w := range facts.Controls {
		for _, c := range w.Changes {
			if w.Kind != effect.Fresh || c.Old != nil || c.Expires || c.Leaves() || model.IsJobRecord(c) {
				continue
			}
			place, _ := model.PlaceOf(c, "")
			if holdsWork(ledger, place.Table) {
				tables = schedule.AddNew(tables, place.Table)
			}
		}
	}
	return tables
}
