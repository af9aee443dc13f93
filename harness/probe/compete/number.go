package compete

import (
	"context"
	"math"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// number is a limit in a value of a row: a stock that falls, or a counter that rises to a capacity. Trials tell such a
// number from an id or a state. Its name does not.
type number struct {
	use
	row  store.RowChange // before the execution
	tied []use           // the other numbers of the row that must go as many steps, as under CHECK (spare + used = 90)
}

// numbersIn lists the falling numbers first, since those are most likely to run out.
func numbersIn(c Changes, s Service) []number {
	var falling, rising []number
	for old, now := range c.Updates {
		for _, m := range duty.MovesIn(old.Table, old.Row, now) {
			n := number{use: use{Move: m, name: m.String(), compared: true, addsUp: true}, row: old}
			switch {
			case m.In(s.NotCompared):
			case m.Step() < 0:
				falling = append(falling, n)
			default:
				rising = append(rising, n)
			}
		}
	}
	return append(falling, rising...)
}

func (n number) level(c Changes) float64 { return delta.At(c.After(n.row), n.Column).Float() }

func (number) isShared(float64) bool { return true }

func (n number) set(value float64) capture.Edit {
	numbers := map[string]float64{n.Column: value}
	for _, other := range n.tied {
		numbers[other.Column] = other.after((value - n.Was) / n.Step())
	}
	return capture.Set{Group: byKey(n.row), Numbers: numbers}
}

func (n number) read(ctx context.Context, rows Rows) (level float64, known bool) {
	return rows.Number(ctx, n.row, n.Column)
}

// tiedTo ties the other numbers of the row.
func (n number) tiedTo(readings []reading) counter {
	n.tied = nil
	for _, r := range readings {
		other, isNumber := r.limit.(number)
		if isNumber && other.Column != n.Column && RowID(other.row) == RowID(n.row) {
			n.tied = append(n.tied, other.use)
		}
	}
	return n
}

// moveFrom sets the number, and sends the main request.
func (n number) moveFrom(ctx context.Context, s *session, t Trial, value float64) movement {
	return s.moveFrom(ctx, t.with(n.set(value)), reading{n, value})
}

// narrow expects a falling number to end at zero, and a rising number at a larger number of its row. A limit that
// only the code knows is searched among the values that further executions would reach.
func (n number) narrow(pair Trial) approach {
	at := func(value float64) state {
		text := "the value " + strconv.FormatFloat(value, 'f', -1, 64) + " in " + n.name
		return state{Trial: pair.with(n.set(value)), madeUp: text, sets: &reading{n, value}}
	}
	a := approach{
		at:      func(steps int64) state { return at(n.after(float64(steps))) },
		far:     int64(farAway / max(1, math.Abs(n.Step()))),
		between: func(near, far int64) int64 { return min(near+(far-near)/2, (near+1)*nearerBy) }, // most limits are small
	}
	if n.Step() < 0 {
		a.likely = []state{at(rounded(-n.Step()))}
		return a
	}
	for _, capacity := range duty.ColumnsBetween(n.row.Row, n.Is, farAway) {
		a.possible = append(a.possible, at(rounded(delta.At(n.row.Row, capacity).Float()-n.Step())))
	}
	return a
}

func (n number) widen(ctx context.Context, r *roomSearch) conclusion {
	if n.TakesLast() {
		return n.refill(ctx, r)
	}
	if n.moveFrom(ctx, r.session, r.trial(), n.Is).moves() {
		r.unlimited = append(r.unlimited, n.Place)
		return ruledOut
	}
	for _, capacities := range raisings(n.row, n.use, n.Limits) {
		if n.moveFrom(ctx, r.session, r.trial().with(capacities), n.Is).moves() {
			return n.keep(r, capacities)
		}
	}
	return n.stepBack(ctx, r)
}

// refill raises a stock that an execution empties. A constraint such as copies <= owned may need a second number raised.
func (n number) refill(ctx context.Context, r *roomSearch) conclusion {
	more := raised(n.Was, n.use)
	choices := [][]capture.Edit{{n.set(more)}}
	for _, others := range raisings(n.row, n.use, duty.ColumnsBetween(n.row.Row, n.Was, more)) {
		choices = append(choices, []capture.Edit{others, n.set(more)})
	}
	for _, edits := range choices {
		m := r.moveFrom(ctx, r.trial().with(edits...), reading{n, more})
		switch {
		case m.moves():
			r.refilled = true
			return n.keep(r, edits...)
		case m.ignored:
			r.ignored = true
			return unclear
		}
	}
	r.refused = true
	return unclear
}

// stepBack makes room below a capacity that is not in the row: a counter that goes from 2 to 3 is set to 1.
func (n number) stepBack(ctx context.Context, r *roomSearch) conclusion {
	m := n.moveFrom(ctx, r.session, r.trial(), n.after(-1))
	switch {
	case !m.edited:
		return unclear
	case isNear(m.to, n.Is): // the request assigns the value, and counts nothing
		return ruledOut
	case n.Was == 0: // a limit would have admitted the request at -1, and a flag does not
		return ruledOutIf(!m.moves())
	case isNear(m.to, n.Was):
		return n.keep(r, n.set(n.after(-1)))
	}
	return unclear
}

func (n number) keep(r *roomSearch, edits ...capture.Edit) conclusion {
	r.keep(room{limit: n, edits: edits, needed: true, mayBeFlag: n.MayBeFlag()})
	return ruledOut
}

// raised adds room for three further executions to a value.
func raised(value float64, u use) float64 { return math.Ceil(value + 3*math.Abs(u.Step())) }

// raisings lists the edits that raise some columns of a row: each column alone, then all but one, and then all. Any
// column may be a reference, which must stay as it is.
func raisings(row store.RowChange, u use, columns []string) (edits []capture.Edit) {
	columns = slices.DeleteFunc(slices.Clone(columns), func(c string) bool { return c == u.Column || slices.Contains(row.Key, c) })
	sets := slices.Collect(slices.Chunk(columns, 1))
	for i := 0; i < len(columns) && len(columns) > 2; i++ {
		sets = append(sets, slices.Concat(columns[:i], columns[i+1:]))
	}
	if len(columns) > 1 {
		sets = append(sets, columns)
	}
	for _, set := range sets {
		numbers := map[string]float64{}
		for _, column := range set {
			numbers[column] = raised(delta.At(row.Row, column).Float(), u)
		}
		edits = append(edits, capture.Set{Group: byKey(row), Numbers: numbers})
	}
	return edits
}
