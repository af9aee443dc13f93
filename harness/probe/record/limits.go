package record

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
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
		for _, m := range duty.MovesIn(c.TableName(), c.Old, c.New) {
			if !c.Expires && !delta.IsTime(delta.At(c.New, m.Column).String()) {
				moves = append(moves, move{c, m.Table + "." + m.Column, m.Was, m.Is})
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

// LeavesEnough lists the places from which a request takes no more than it leaves.
func (k *Kept) LeavesEnough() (places []string) {
	for _, m := range movesOf(k.Changes) {
		if m.leavesEnough() && !slices.ContainsFunc(movesOf(k.Changes), move.takesLast) {
			places = append(places, m.place)
		}
	}
	return places
}

// Counts lists the places that a request shows to be no flags: they hold more than 1, or the 1 that it has sent.
func (k *Kept) Counts() (places []string) {
	sendsOne := duty.SendsOne(k.Body)
	for _, c := range k.Changes {
		before := delta.Numbers(c.Old)
		for column, value := range delta.Numbers(c.New) {
			if max(value, before[column]) > 1 || c.Old == nil && sendsOne && value == 1 {
				places = append(places, c.TableName()+"."+column)
			}
		}
	}
	return places
}
