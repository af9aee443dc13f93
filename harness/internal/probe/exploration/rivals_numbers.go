package exploration

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/engine/reset"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
)

// This file finds the numbers that an operation moves, and sets them.

// movedNumber is something that an execution raises or lowers.
type movedNumber struct {
	duty.Move
	kind  numberKind
	row   store.RowChange // as it was before
	value float64         // at first Was; in a trial, what is set or expected

	state []string       // of freeRows: a row is free while it equals row in one of these columns
	edits []capture.Edit // set it in place of a value
	tied  []duty.Move    // the other numbers of its row that must go as many steps when it is set
}

type numberKind int

const (
	inColumn numberKind = iota
	newRows             // how many a table has gained
	arrayLength
	freeRows // how many more rows of a table have the earlier state
)

func (n movedNumber) isCount() bool { return n.kind == newRows }

func (n movedNumber) place() string {
	switch n.kind {
	case arrayLength:
		return duty.LengthOf(n.Place)
	case freeRows:
		return duty.PoolOf(n.Table)
	}
	return n.Place.String()
}

func rowID(r store.RowChange) (id string) {
	for _, column := range r.Key {
		id += gjson.GetBytes(r.Row, gjson.Escape(column)).Raw + " "
	}
	return r.Table + " " + id
}

// movedNumbers lists those that an operation moves, first what it takes from.
func (s *limitSearch) movedNumbers() (moved []movedNumber) {
	for old, now := range updatesIn(s.undone) {
		for _, m := range duty.MovesIn(old.Table, old.Row, now) {
			if !m.In(s.x.notCompared()) {
				moved = append(moved, movedNumber{Move: m, row: old, value: m.Was})
			}
		}
	}
	slices.SortStableFunc(moved, func(a, b movedNumber) int { return cmp.Compare(math.Copysign(1, a.Step()), math.Copysign(1, b.Step())) })
	return moved
}

// updatesIn has each row that was there before, with its later values.
func updatesIn(changes []store.RowChange) iter.Seq2[store.RowChange, []byte] {
	later := map[string][]byte{}
	for _, row := range slices.Backward(changes) {
		if row.Added {
			later[rowID(row)] = row.Row
		}
	}
	return func(yield func(store.RowChange, []byte) bool) {
		for _, old := range changes {
			now, stays := later[rowID(old)]
			if !old.Added && stays && !yield(old, now) {
				return
			}
		}
	}
}

// set writes a value into a row. For a count of rows, it takes earlier ones away.
func (s *limitSearch) set(ctx context.Context, n movedNumber, value float64) error {
	rows, err := s.x.pins.Rows(ctx)
	switch {
	case err != nil:
		return err
	case len(n.edits) > 0:
		return rows.Apply(ctx, n.edits...)
	case n.isCount():
		return rows.MakeRoom(ctx, n.row)
	}
	texts := n.textsAt(value)
	s.changes = fmt.Sprintf("the value %s in %s", texts[n.Column], n.place())
	return rows.Set(ctx, n.row, texts)
}

// freshRows begins an operation whose rows are read while it runs. It returns nil after an error.
func (s *limitSearch) freshRows(ctx context.Context) (rows *reset.Rows) {
	_, s.err = s.fresh(ctx)
	if s.err == nil {
		rows, s.err = s.x.pins.Rows(ctx)
	}
	return rows
}

// current is known only for a number in a column.
func (n movedNumber) current(ctx context.Context, rows *reset.Rows) (value float64, known bool) {
	if n.kind != inColumn {
		return 0, false
	}
	return rows.Number(ctx, n.row, n.Column)
}

// textsAt has the new value of each column that changes with the number.
func (n movedNumber) textsAt(value float64) map[string]string {
	texts := map[string]string{n.Column: strconv.FormatFloat(value, 'f', -1, 64)}
	for _, m := range n.tied {
		texts[m.Column] = strconv.FormatFloat(afterSteps(m, (value-n.Was)/n.Step()), 'f', -1, 64)
	}
	return texts
}

func afterSteps(m duty.Move, steps float64) float64 {
	return math.Round((m.Was+steps*m.Step())*1e6) / 1e6
}
