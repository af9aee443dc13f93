package compete

import (
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// array is a limit on the length of an array in a row, such as three members of a circle, or a list of unused codes.
type array struct {
	use
	row store.RowChange // before the execution
}

func arraysIn(c Changes, s Service) (arrays []array) {
	for old, now := range c.Updates {
		for _, m := range duty.LengthsIn(old.Table, old.Row, now) {
			if !m.In(s.Target.NotCompared) {
				arrays = append(arrays, array{use{Move: m, name: duty.LengthOf(m.Place), compared: !m.In(s.NotCompared)}, old})
			}
		}
	}
	return arrays
}

func (a array) level(c Changes) float64 { return delta.Lengths(c.After(a.row))[a.Column] }

// isShared is true if each job adds its elements, or if only one job does.
func (array) isShared(steps float64) bool { return steps == 1 || steps == 2 }

// narrow has no edit, since a finding must not rest on elements that the test has made up.
func (array) narrow(Trial) approach { return approach{} }

// widen rules a limit out only by fewer elements. The service may have no use for a made-up element, and a raised
// number may not be the capacity.
func (a array) widen(ctx context.Context, r *roomSearch) conclusion {
	switch {
	case !r.isGuessed(a.name):
		return untried
	case a.level(r.retried.Rows) != a.Is:
		return ruledOut
	case len(a.row.Key) == 0, a.Step() < 0 && !r.mayLackRows():
		return unclear
	case a.Step() < 0:
		m := a.resize(ctx, r, 2*a.Was)
		return ruledOutIf(!a.isStep(m) && a.isAssigned(m))
	case a.Was >= a.Step():
		m := a.resize(ctx, r, 0)
		if !a.isStep(m) {
			m = a.resize(ctx, r, a.after(-1))
		}
		return ruledOutIf(a.isStep(m) || a.isAssigned(m))
	}
	for _, capacities := range slices.Backward(raisings(a.edited(ctx, r), a.use, a.Limits)) {
		if a.isStep(r.move(ctx, r.trial().with(capacities), a)) {
			r.keep(room{limit: a, edits: []capture.Edit{capacities}})
			break
		}
	}
	return unclear
}

// resize keeps another length if an execution goes one step on from there.
func (a array) resize(ctx context.Context, r *roomSearch, length float64) movement {
	edit := capture.Resize{Group: byKey(a.edited(ctx, r)), Path: strings.Split(a.Column, "."), Length: int(length)}
	m := r.moveFrom(ctx, r.trial().with(edit), reading{a, length})
	if a.isStep(m) {
		r.keep(room{limit: a, edits: []capture.Edit{edit}})
	}
	return m
}

// edited is the row after the edits so far. The column of the array may hold another limit that has got room.
func (a array) edited(ctx context.Context, r *roomSearch) store.RowChange {
	if len(r.rooms) > 0 {
		a.row.Row = r.run(ctx, r.trial()).Rows.After(a.row)
	}
	return a.row
}

func (a array) isStep(m movement) bool { return a.steps(m.from, m.to) == 1 }

// isAssigned reports whether the request leaves its usual length, whatever was there before.
func (a array) isAssigned(m movement) bool { return m.moves() && m.to == a.Is }
