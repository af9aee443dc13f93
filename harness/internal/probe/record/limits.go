package record

import (
	"maps"
	"slices"
	"strconv"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// A request that takes the last of a stock is refused when it comes again, whether or not anything knows it for a
// duplicate. This file finds such requests, so that one which leaves more is tested too.

// move is a number that a request has changed in a row that was there before.
type move struct {
	change  effect.Change
	place   string
	was, is float64
}

func movesOf(changes []effect.Change) (moves []move) {
	for _, c := range changes {
		before, after := gjson.ParseBytes(c.Old).Map(), gjson.ParseBytes(c.New).Map()
		for _, column := range slices.Sorted(maps.Keys(before)) {
			was, failed := strconv.ParseFloat(before[column].String(), 64)
			is, err := strconv.ParseFloat(after[column].String(), 64)
			if failed == nil && err == nil && was != is && !c.Expires && timeIn(after[column]).IsZero() {
				moves = append(moves, move{c, c.TableName() + "." + column, was, is})
			}
		}
	}
	return moves
}

func (m move) takesLast() bool { return m.is >= 0 && m.is < m.was-m.is }

func (m move) leavesEnough() bool { return m.is < m.was && m.is >= m.was-m.is }

// takenBy lists the moves of the kept requests of a route.
type takenBy []move

// onlyToLimit reports whether they have taken the last of a place, and none has left enough for a retry.
func (t takenBy) onlyToLimit(place string) bool {
	return slices.ContainsFunc(t, func(m move) bool { return m.place == place && m.takesLast() }) &&
		!slices.ContainsFunc(t, func(m move) bool { return m.place == place && m.leavesEnough() })
}

// hidesRetry reports whether there is such a place.
func (t takenBy) hidesRetry() bool {
	return slices.ContainsFunc(t, func(m move) bool { return t.onlyToLimit(m.place) })
}

// lacks reports whether a further request leaves enough at such a place.
func (t takenBy) lacks(further []move) bool {
	return slices.ContainsFunc(further, func(m move) bool { return m.leavesEnough() && t.onlyToLimit(m.place) })
}
