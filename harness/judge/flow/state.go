package flow

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// stateKind is the way in which a row holds its state.
type stateKind int

const (
	inWords   stateKind = iota // status goes from "packed" to "shipped", or shipped_at gets its first value
	inNumbers                  // status goes from 1 to 2
)

// movedBy lists the states of this kind that an update has changed.
func (kind stateKind) movedBy(c effect.Change) (moved []delta.Delta) {
	all := slices.DeleteFunc(delta.Of(c.Old, c.New), func(d delta.Delta) bool { return d.Path.Length })
	if kind == inWords {
		return slices.DeleteFunc(all, func(d delta.Delta) bool { return d.Old != delta.Null && hasDigit(d.New) })
	}
	for _, d := range all {
		by := d.Difference()
		switch {
		case by == nil, delta.IsTime(d.New):
		case by.Sign() < 0, !by.IsInt(): // the row is a stock or a balance, which many objects share
			return nil
		default:
			moved = append(moved, d)
		}
	}
	return moved
}

// transition is an update that moves an object to its next state.
type transition struct {
	effect.Change
	kind  stateKind
	moved []delta.Delta
}

// beginsAfter reports whether a step has left the row in the state from which the transition begins. The step must
// have written a number itself: a post's likes and its comments are no states of one flow.
func (t transition) beginsAfter(step Step) bool {
	return slices.ContainsFunc(step.Changes, func(c effect.Change) bool {
		if c.Table != t.Table || c.Row != t.Row {
			return false
		}
		found, left := delta.Flatten(c.Old), delta.Flatten(c.New)
		return !slices.ContainsFunc(t.moved, func(d delta.Delta) bool {
			return left.Text(d.Path) != d.Old || t.kind == inNumbers && found.Text(d.Path) == d.Old
		})
	})
}

// isAnotherStep is false if the second request only repeats the first. A route that raises a number twice counts
// something, unless its requests differ in nothing but that number, as {"status": 1} and {"status": 2} do.
func (t transition) isAnotherStep(first, second Step) bool {
	if first.Request == second.Request {
		return false
	}
	if t.kind == inWords || first.Route != second.Route {
		return true
	}
	before, after := word.FindAllString(first.Request, -1), word.FindAllString(second.Request, -1)
	return slices.ContainsFunc(t.moved, func(d delta.Delta) bool {
		return slices.Contains(after, d.Path.Column) &&
			slices.EqualFunc(before, after, func(a, b string) bool { return a == b || a == d.Old && b == d.New })
	})
}

// numbers names the places of the states that are numbers.
func (t transition) numbers() (places []string) {
	if t.kind == inNumbers {
		for _, d := range t.moved {
			places = append(places, effect.PlaceName(t.Change, d.Path))
		}
	}
	return places
}
