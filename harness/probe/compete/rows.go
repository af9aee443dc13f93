package compete

import (
	"context"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// rowCount is a limit on the rows of a table, such as three guests for a reading. Its level is how many rows the table
// has gained.
type rowCount struct{ use }

func rowCountsIn(c Changes, s Service) (counts []rowCount) {
	gained := growth(c)
	for _, table := range slices.Sorted(maps.Keys(gained)) {
		m := duty.Move{Place: effect.Place{Table: table}, Is: gained[table]}
		if m.Step() != 0 {
			u := use{Move: m, name: m.String(), compared: !m.In(s.NotCompared), addsUp: m.Step() > 0, byRefusal: true}
			counts = append(counts, rowCount{u})
		}
	}
	return counts
}

func growth(c Changes) map[string]float64 {
	gained := map[string]float64{}
	for _, row := range c {
		if row.Added {
			gained[row.Table]++
		} else {
			gained[row.Table]--
		}
	}
	return gained
}

func (n rowCount) level(c Changes) float64 { return growth(c)[n.Table] }

// isShared is true if each job deletes a row of its own, or if only one of the jobs may add a row.
func (n rowCount) isShared(steps float64) bool {
	if n.Step() < 0 {
		return steps == 2
	}
	return steps == 1
}

// narrow has no edit, since only the service can make rows that it counts.
func (rowCount) narrow(Trial) approach { return approach{} }

// widen deletes the earlier rows. A limit that a single execution fills remains then. So only a retry that adds its
// row, or that gets the first answer again, rules a limit out.
func (n rowCount) widen(ctx context.Context, r *roomSearch) conclusion {
	added := n.level(r.once.Rows)
	switch {
	case added <= 0:
		return untried
	case n.level(r.retried.Rows) > added:
		return ruledOut
	case slices.Contains(r.Usage.Places(), n.name):
		n.empty(ctx, r, added)
	}
	first, retry := r.retried.Answers[0], r.retried.last()
	return ruledOutIf(retry.IsSuccess() && len(first.Values) > 0 && maps.Equal(first.Values, retry.Values))
}

// empty keeps the deletion if an execution still adds its rows, and does the same to the other limits. In a large
// table, it deletes only the rows that are like the new one.
func (n rowCount) empty(ctx context.Context, r *roomSearch, added float64) {
	whole := capture.Delete{Group: capture.Group{Table: n.Table}}
	alike := capture.DeleteAlike{Delete: whole, Like: newRow(r.once.Rows, n.Table)}
	emptied := n.level(r.run(ctx, r.trial().with(alike)).Rows)
	if emptied >= 0 {
		return
	}
	others := r.afterOne(ctx)
	for _, edit := range []capture.Edit{whole, alike} { // the first edit is quicker
		executed := r.run(ctx, r.trial().with(edit).sending(0))
		level := n.level(executed.Rows)
		if !executed.succeeded() || anyDiffers(others, executed.Rows) {
			return
		}
		if level > emptied && level != added {
			r.keep(room{limit: n, edits: []capture.Edit{edit}})
			return
		}
	}
}

// newRow is a row that was inserted into a table; nil for none.
func newRow(c Changes, table string) []byte {
	for _, row := range c {
		isEarlier := func(old store.RowChange) bool { return !old.Added && RowID(old) == RowID(row) }
		if row.Added && row.Table == table && !slices.ContainsFunc(c, isEarlier) {
			return row.Row
		}
	}
	return nil
}
