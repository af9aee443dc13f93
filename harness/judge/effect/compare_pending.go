package effect

import "slices"

// This file finds a row that has stayed in its first state, where executions end in different states.
//
// A request saves a payment as "pending", and its job makes that "paid" or "declined". No value is usual then, but a
// payment that stays "pending" has still lost its job.

// pendingState is a word that an execution writes into its new row, and then replaces.
type pendingState struct {
	Place
	word string
}

// findPendingStates lists the states that were seen to be left, and in which no fresh control has ended.
func (cs *controlSet) findPendingStates(handover []*measured) (states []pendingState) {
	left := inAll(cs.fresh, func(w *measured) map[pendingState]bool { return w.statesLeft(w) })
	// A store that shows only net changes needs two windows: that of the request, and that of its jobs.
	if len(handover) >= 2 {
		for s := range handover[1].statesLeft(handover[0]) {
			left[s] = true
		}
	}
	for s := range left {
		endsThere := func(w *measured) bool { return w.rowsIn(s) > 0 }
		if !cs.endsAlike(s.Place) && !slices.ContainsFunc(cs.fresh, endsThere) {
			states = append(states, s)
		}
	}
	return states
}

// statesLeft finds the words that a window has replaced in the new rows of another window, or in its own.
func (w *measured) statesLeft(adding *measured) map[pendingState]bool {
	found := map[pendingState]bool{}
	for _, r := range w.rows {
		isAdded := slices.ContainsFunc(adding.newRows(r.table), func(added *row) bool { return added.id == r.id })
		for at, c := range r.cells {
			if isAdded && !at.Element && c.first != null && c.first != c.last && wordIn(c.first) != "" {
				found[pendingState{w.names.place(r.store, r.table, at), c.first}] = true
			}
		}
	}
	return found
}

// endsAlike reports whether all fresh controls leave the same value at a place. That value is compared then.
func (cs *controlSet) endsAlike(p Place) bool {
	return slices.ContainsFunc(cs.usual, func(a aspect) bool { return a.Place == p && a.quantity == holds })
}

// rowsIn counts the new rows of a window that have ended in a state.
func (w *measured) rowsIn(s pendingState) (n int) {
	for _, r := range w.newRows(s.Table) {
		for at, text := range r.document().values() {
			if text == s.word && w.names.place(r.store, r.table, at) == s.Place {
				n++
			}
		}
	}
	return n
}

// stillPending finds the rows of successful operations that have not left a pending state; nil if there are none.
func (c *comparer) stillPending(a aspect) *mismatch {
	if a.quantity != filled || c.got.Done == 0 {
		return nil
	}
	each := int(float(&c.controls.fresh[0].of(a).net))
	for _, s := range c.controls.pendingStates() {
		if s.Place != a.Place {
			continue
		}
		want := each * c.got.Done
		if stuck := min(c.got.rowsIn(s)-each*c.optional(a), want); stuck > 0 {
			return &mismatch{got: times(one, want-stuck), want: times(one, want), pending: s.word}
		}
	}
	return nil
}
