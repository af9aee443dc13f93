package compete

import (
	"context"
	"slices"
)

// This file has the search for a state with room for exactly one execution. Only counts bound it.

// approach is one way towards a limit. The zero value leads nowhere.
type approach struct {
	likely   []state // are tried first, such as a stock of 1
	possible []state // are tried if there is a sign of a limit, such as one seat below each larger number of the row

	// at gives the states from near, where an operation works, to far. The room shrinks on the way. It may be nil.
	at        func(position int64) state
	near, far int64
	between   func(near, far int64) int64 // the next position to try; near if the two are close enough

	operations int // in a row, which may fill the room that is left in a state; 0 for two
}

// filling is the approach that changes nothing, and only sends operations.
func filling(pair Trial, operations int) approach {
	return approach{likely: []state{{Trial: pair}}, operations: operations}
}

// search follows some approaches up to the first state with room for one.
func (e experiment) search(ctx context.Context, approaches ...approach) (near state, found bool) {
	for i := 0; i < len(approaches) && !found; i++ {
		near, found = e.follow(ctx, approaches[i])
	}
	return near, found && e.goesOn(ctx)
}

func (e experiment) follow(ctx context.Context, a approach) (_ state, found bool) {
	if e.isOfJobs() { // a job may stop only at a capacity itself, and work again beyond it
		a.likely, a.possible = slices.Concat(a.likely, a.possible), nil
	}
	near, found := e.fillAny(ctx, a.operations, a.likely...)
	if found || a.at == nil {
		return near, found
	}
	for e.isOfJobs() && a.far > a.near && !e.isStored(ctx, a.at(a.far)) { // a job would fail at an overflow, and come again
		a.far /= nearerBy
	}
	if a.far <= a.near || e.room(ctx, a.at(a.far), 1) == 1 {
		return state{}, false
	}
	near, found = e.fillAny(ctx, a.operations, a.possible...)
	if found {
		return near, true
	}
	return e.bisect(ctx, a)
}

// bisect takes an approach whose far end has no room. If no position has room for exactly one, it fills the last
// position with room. A request may ask for 100 pages at most, say, while the quota has 500.
func (e experiment) bisect(ctx context.Context, a approach) (_ state, found bool) {
	for middle := a.between(a.near, a.far); middle != a.near && e.goesOn(ctx); middle = a.between(a.near, a.far) {
		switch e.room(ctx, a.at(middle), 2) {
		case 0:
			a.far = middle
		case 1:
			return a.at(middle), true
		default:
			a.near = middle
		}
	}
	return e.fillAny(ctx, a.operations, a.at(a.near))
}

// fillAny finds a state in which some operations in a row reach a limit. With room for 5, it gets a Fill of 4.
func (e experiment) fillAny(ctx context.Context, operations int, states ...state) (_ state, found bool) {
	if operations == 0 || !e.Itself { // then there are only two different requests
		operations = 2
	}
	for _, near := range states {
		room := e.room(ctx, near, operations)
		if 0 < room && room < operations {
			near.Fill = room - 1
			return near, true
		}
	}
	return state{}, false
}

// isStored reports whether the store takes the edits of a state. A small column refuses a large number.
func (e experiment) isStored(ctx context.Context, s state) bool {
	if s.sets == nil {
		return true
	}
	edited := e.run(ctx, s.sending())
	return edited.Played && !s.sets.differsIn(edited.Rows)
}
