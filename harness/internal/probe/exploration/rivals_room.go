package exploration

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// This file makes room for a second execution. Trials tell a limit from an id or a state, and no name does.

// roomFor is how many further executions a raised limit admits.
const roomFor = 3

func isNear(a, b float64) bool { return math.Abs(a-b) < 1e-6 }

func (n movedNumber) at(value float64) movedNumber {
	n.value = value
	return n
}

// raised is a column of the same row, with room for further steps.
func (n movedNumber) raised(column string) movedNumber {
	n.kind, n.Column = inColumn, column
	return n.at(math.Ceil(n.in(n.row.Row) + roomFor*math.Abs(n.Step())))
}

// find makes room for each number that needs it. It returns all numbers that an execution moves.
func (r *raisedLimits) find(ctx context.Context) (moved []movedNumber) {
	if !r.sendInTurn(ctx, 0) {
		return nil
	}
	moved, r.plain = r.movedNumbers(), r.undone
	var unclear []string
	for _, n := range moved {
		makeRoom := r.widen
		if n.TakesLast() {
			makeRoom = r.refill
		}
		if !makeRoom(ctx, n) {
			unclear = append(unclear, n.place())
		}
		r.cleared = append(r.cleared, n.place())
	}
	r.cleared = slices.DeleteFunc(r.cleared, func(place string) bool { return slices.Contains(unclear, place) })
	if len(moved) > 0 { // otherwise the last end is still that of one execution
		r.sendInTurn(ctx, 0)
	}
	r.watch()
	return moved
}

// attempt is what one execution does to a number after some values were set.
type attempt struct {
	set      bool // the store has them
	ignored  bool // it has not, and gave no error
	from, to float64
}

func (a attempt) moves() bool { return a.from != a.to }

func (r *raisedLimits) attempt(ctx context.Context, n movedNumber, values ...movedNumber) attempt {
	defer func(before []movedNumber) { r.limits = before }(r.limits)
	r.limits = slices.Concat(r.limits, values)
	if !r.sendInTurn(ctx) {
		return attempt{}
	}
	isMissing := func(v movedNumber) bool {
		if v.isCount() {
			return r.valueOf(v) >= 0
		}
		return v.kind != freeRows && r.differs(v)
	}
	if slices.ContainsFunc(values, isMissing) {
		return attempt{ignored: true}
	}
	a := attempt{set: true, from: r.valueOf(n), to: r.valueOf(n)}
	if r.sendInTurn(ctx, 0) {
		a.to = r.valueOf(n)
	}
	return a
}

// keep adds the values that give a number room.
func (r *raisedLimits) keep(n movedNumber, values ...movedNumber) {
	r.limits, r.watched = slices.Concat(r.limits, values), append(r.watched, n)
	r.counted = r.counted || !n.MayBeFlag()
}

// refill raises a number that runs out. A constraint may keep other numbers of its row above it.
func (r *raisedLimits) refill(ctx context.Context, n movedNumber) bool {
	more := n.raised(n.Column)
	totals := n.raisedSets(duty.ColumnsBetween(n.row.Row, n.value, more.value))
	for _, values := range slices.Insert(totals, 0, nil) {
		values = append(values, more)
		a := r.attempt(ctx, n, values...)
		if a.moves() {
			r.keep(n, values...)
			return true
		}
		if a.ignored {
			r.ignored = true
			return false
		}
	}
	r.refused = true
	return false
}

// raisedSets raises each of some other columns alone, then all but one, and then all. Any of them may be a reference.
func (n movedNumber) raisedSets(columns []string) (sets [][]movedNumber) {
	var all []movedNumber
	for _, column := range columns {
		if column != n.Column && !slices.Contains(n.row.Key, column) {
			all, sets = append(all, n.raised(column)), append(sets, []movedNumber{n.raised(column)})
		}
	}
	for i := 0; i < len(all) && len(all) > 2; i++ {
		sets = append(sets, slices.Concat(all[:i], all[i+1:]))
	}
	if len(all) > 1 {
		sets = append(sets, all)
	}
	return sets
}

// widen reports whether any other number has room, or is no count. If its next value stops an execution, it raises a
// capacity in the same row. For a limit anywhere else, it moves the number one step back.
func (r *raisedLimits) widen(ctx context.Context, n movedNumber) bool {
	next := n.at(n.value + n.Step())
	if r.attempt(ctx, n, next).moves() {
		r.unlimited = append(r.unlimited, n)
		return true
	}
	for _, capacities := range n.raisedSets(n.Limits) {
		if r.attempt(ctx, n, append(capacities, next)...).moves() {
			r.keep(n, capacities...)
			return true
		}
	}
	back := n.at(n.value - n.Step())
	a := r.attempt(ctx, n, back)
	switch {
	case !a.set:
		return false
	case isNear(a.to, next.value): // the request assigns it
		return true
	case n.value == 0: // nothing comes before that. A limit would have admitted the request, and a flag does not
		return !a.moves()
	case isNear(a.to, n.value):
		r.keep(n, back)
		return true
	}
	return false
}

// growth is how many rows each table had gained at the last end.
func (c *requestGroup) growth() map[string]float64 {
	gained := map[string]float64{}
	for _, row := range c.undone {
		if row.Added {
			gained[row.Table]++
		} else {
			gained[row.Table]--
		}
	}
	return gained
}

// resizedTables has each table that had grown or shrunk at the last end.
func (r *raisedLimits) resizedTables() (counts []movedNumber) {
	gained := r.growth()
	for _, table := range slices.Sorted(maps.Keys(gained)) {
		if gained[table] != 0 {
			move := duty.Move{Place: effect.Place{Table: table}, Is: gained[table]}
			counts = append(counts, movedNumber{Move: move, kind: newRows, row: store.RowChange{Table: table}})
		}
	}
	return counts
}

func (r *raisedLimits) grownTables() []movedNumber {
	return slices.DeleteFunc(r.resizedTables(), func(n movedNumber) bool { return n.Step() < 0 })
}

// emptyTables takes the earlier rows from each of some tables that an execution adds to, and its retry does not. It
// follows such a retry. A limit that one execution fills remains, so only a replayed answer clears a table.
func (r *raisedLimits) emptyTables(ctx context.Context, tables []string) {
	first, retry, withRetry := r.answers[0], r.answers[1], r.growth()
	replayed := retry.IsSuccess() && len(first.Values) > 0 && maps.Equal(first.Values, retry.Values)
	if !r.sendInTurn(ctx, 0) {
		return
	}
	written := r.undone
	for _, n := range r.grownTables() {
		repeats := withRetry[n.row.Table] > n.Step()
		if replayed || repeats {
			r.cleared = append(r.cleared, n.place())
		}
		if repeats || !slices.Contains(tables, n.place()) {
			continue
		}
		a := r.attempt(ctx, n, n)
		if a.ignored { // the table is empty, or too large
			n.row.Row = newRowOf(n.row.Table, written)
			a = r.attempt(ctx, n, n)
		}
		if a.moves() && !slices.ContainsFunc(r.watched, r.differs) {
			r.keep(n, n)
			r.watch()
		}
	}
}

// newRowOf is a row that some changes have added to a table; nil for none.
func newRowOf(table string, changes []store.RowChange) []byte {
	for _, row := range changes {
		replaces := func(old store.RowChange) bool { return !old.Added && rowID(old) == rowID(row) }
		if row.Added && row.Table == table && !slices.ContainsFunc(changes, replaces) {
			return row.Row
		}
	}
	return nil
}

func (r *raisedLimits) isGuessed(place string) bool {
	return slices.ContainsFunc(r.guesses, func(g duty.Guess) bool { return g.Place == place })
}

// conclude notes the end of the trials at a guessed place.
func (r *raisedLimits) conclude(place string, ruledOut bool) {
	isOpen := func(g duty.Guess) bool { return g.Place == place && !g.Explained }
	if ruledOut {
		r.cleared = append(r.cleared, place)
	} else if slices.ContainsFunc(r.guesses, isOpen) {
		r.unclear = append(r.unclear, place)
	}
}

// mayLackRows reports whether a trial may lead the service to a row that is not there. Work that follows the answer
// could wait for that row, and be done in a later trial.
func (r *raisedLimits) mayLackRows() bool {
	return !r.x.ops.Traits().HasBackgroundWork && !r.x.ops.Traits().WorksLate
}
