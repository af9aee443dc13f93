package exploration

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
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

func (s *limitSearch) openRecorder(ctx context.Context) (err error) {
	if s.recorder == nil {
		withoutRows := slices.DeleteFunc(s.x.bed.Attached().All(), operation.HoldsRows)
		s.recorder, err = capture.Open(ctx, s.x.bed.Attached(), false, withoutRows...)
	}
	return err
}

// set writes a value into a row, as the end of a lease does. For a count of rows, it takes earlier ones away.
func (s *limitSearch) set(ctx context.Context, n movedNumber, value float64) error {
	err := s.openRecorder(ctx)
	for i := 0; i < len(n.edits) && err == nil; i++ {
		err = s.recorder.Apply(ctx, n.edits[i])
	}
	if err != nil || len(n.edits) > 0 {
		return err
	}
	if n.isCount() {
		return s.recorder.Empty(ctx, n.row.Table, n.row.Row)
	}
	texts := n.textsAt(value)
	s.changes = fmt.Sprintf("the value %s in %s", texts[n.Column], n.place())
	lease := effect.Lease{Table: n.row.Table}
	for _, column := range slices.Concat(n.row.Key, slices.Sorted(maps.Keys(texts))) {
		is := gjson.GetBytes(n.row.Row, gjson.Escape(column))
		to := is.Raw
		if text, changes := texts[column]; changes {
			to = strings.Replace(is.Raw, strings.Trim(is.Raw, `"`), text, 1)
		}
		lease.Times = append(lease.Times, effect.LeaseTime{Column: column, Is: is.Raw, Earlier: to})
	}
	return s.recorder.Backdate(ctx, lease)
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
