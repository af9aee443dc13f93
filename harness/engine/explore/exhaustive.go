package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// fullSearch is a depth-first search over all schedules. Without a reduction it tries every step at every moment. With one it tries another step at a
// moment only if a later race shows that the order matters there (source sets; Abdulla, Aronis, Jonsson and Sagonas, 2014). Sleep sets (Godefroid, 1996)
// leave out what is left: once a step was explored at a moment, it sleeps in the sibling branches until a step that it does not commute with is taken. A
// schedule that could only go on with sleeping steps is another order of one that was played.
type fullSearch struct {
	opts  Options
	path  []*node
	fixed int // the first moments of the path, whose other choices are not tried here
	lost  int // the moment that the last schedule diverged at

	inTurnFirst bool // see order
}

// node is one moment on the current path. It is part of a Share.
type node struct {
	Moment string                        `json:"moment"` // its id
	Held   []schedule.Step               `json:"held"`   // with what identifies a step alone
	Begun  []bool                        `json:"begun"`  // actors that have released a step before this moment
	Order  []int                         `json:"order"`  // choices to try, in this order
	At     int                           `json:"at"`     // index in Order of the current choice
	Forced bool                          `json:"forced"` // no other choice can make a difference
	Sleep  map[string]schedule.Footprint `json:"sleep"`  // steps that need not be tried, by id, with what the blocked steps touched that they let continue
	// Resumed is what the blocked steps touched that the current choice let continue.
	Resumed schedule.Footprint `json:"resumed"`
	Settled bool               `json:"settled"` // Resumed is known
}

func (e *fullSearch) start() stepPolicy { return e }

func (n *node) choice() int { return n.Order[n.At] }

// next turns to the next choice that does not sleep. The one that it leaves falls asleep.
func (n *node) next() bool {
	if n.Settled {
		n.Sleep[stepID(n.Held[n.choice()])] = n.Resumed
	}
	n.Settled = false
	for n.At++; n.At < len(n.Order); n.At++ {
		if _, asleep := n.Sleep[stepID(n.Held[n.choice()])]; !asleep {
			return true
		}
	}
	return false
}

// choose follows the path to its end, and then adds a node for each new moment.
func (e *fullSearch) choose(n int, m Moment, before effect) (int, bool, error) {
	if n > 0 {
		e.path[n-1].Resumed, e.path[n-1].Settled = before.resumed, true
	}
	moment := m.id()
	if n < len(e.path) {
		if e.path[n].Moment != moment {
			e.lost = n
			return 0, false, diverged(n, e.path[n].Moment, moment)
		}
		return e.path[n].choice(), true, nil
	}
	next := &node{Moment: moment, Held: identityOnly(m.Held), Begun: make([]bool, len(e.opts.Classes)), Sleep: map[string]schedule.Footprint{}}
	last := -1
	if n > 0 {
		parent := e.path[n-1]
		last = parent.Held[parent.choice()].Actor
		next.Begun = after(parent.Begun, last)
		// The sleeping steps are still held. Their rows are those of this schedule.
		for _, step := range m.Held {
			resumed, asleep := parent.Sleep[stepID(step)]
			if asleep && e.opts.Reduce && schedule.Independent(step.Footprint.Union(resumed), before.footprint()) {
				next.Sleep[stepID(step)] = resumed
			}
		}
	}
	if choice, forced := e.opts.findLocalStep(m, next.Begun); forced {
		next.Order, next.Forced = []int{choice}, true
	} else {
		next.Order = e.order(next, last)
		if e.opts.Reduce && len(next.Order) > 1 {
			next.Order = next.Order[:1] // races add the others
		}
	}
	if len(next.Order) == 0 {
		return 0, false, nil
	}
	e.path = append(e.path, next)
	return next.choice(), true, nil
}

// identityOnly leaves out of steps what does not identify them.
func identityOnly(steps []schedule.Step) (out []schedule.Step) {
	for _, s := range steps {
		out = append(out, schedule.Step{Actor: s.Actor, Kind: s.Kind, Form: textOf(s)})
	}
	return out
}

// order puts the switches first, since races hide there, and leaves out what sleeps. With inTurnFirst they come last: the
// first schedule then shows the requests one after the other, and each later one has few switches.
func (e *fullSearch) order(n *node, last int) (order []int) {
	for _, stay := range []bool{e.inTurnFirst, !e.inTurnFirst} {
		for i, step := range n.Held {
			_, asleep := n.Sleep[stepID(step)]
			if (step.Actor == last) == stay && !asleep && e.opts.canonical(step, n.Held, n.Begun) {
				order = append(order, i)
			}
		}
	}
	return order
}

// next turns to the next schedule.
func (e *fullSearch) next(played Trace) bool {
	if e.opts.Reduce {
		e.addRaces(played)
	}
	for len(e.path) > e.fixed {
		if e.path[len(e.path)-1].next() {
			return true
		}
		e.path = e.path[:len(e.path)-1]
	}
	return false
}

// addRaces finds the pairs of steps in a schedule whose order matters and could have been the other one. For each it makes sure that the other order is
// tried at the moment before the first step.
func (e *fullSearch) addRaces(played Trace) {
	steps := played.effects
	past := make([][]bool, len(steps)) // the steps that each one depends on, and itself
	threads := map[int][]bool{}        // the same for the next step of a thread
	for i, step := range steps {
		if played.interrupted() {
			return
		}
		footprint := step.footprint()
		before := make([]bool, len(steps))
		copy(before, threads[step.thread])
		for j := i - 1; j >= 0; j-- {
			if before[j] || schedule.Independent(steps[j].footprint(), footprint) {
				continue
			}
			if e.fixed <= j && j < len(e.path) {
				e.reverse(steps, past, before, j, i)
			}
			join(before, past[j])
		}
		before[i] = true
		past[i], threads[step.thread] = before, before
		for _, resumed := range step.threads {
			merged := slices.Clone(before)
			join(merged, threads[resumed])
			threads[resumed] = merged
		}
	}
}

func join(into, from []bool) {
	for i, in := range from {
		into[i] = into[i] || in
	}
}

// reverse makes sure that a step which can come first when the i-th step goes before the j-th is tried at the moment of the j-th.
func (e *fullSearch) reverse(steps []effect, past [][]bool, before []bool, j, i int) {
	// Those between the two that do not depend on the j-th, and the i-th itself, could run without it.
	var without []int
	var firsts []int // the threads that could begin
	for k := j + 1; k <= i; k++ {
		depends := before
		if k < i {
			if depends = past[k]; depends[j] {
				continue
			}
		}
		if !slices.ContainsFunc(without, func(l int) bool { return depends[l] }) {
			firsts = append(firsts, steps[k].thread)
		}
		without = append(without, k)
	}
	n := e.path[j]
	var add []int
	for _, first := range firsts {
		for at, step := range n.Held {
			if thread(step) != first {
				continue
			}
			if !e.opts.canonical(step, n.Held, n.Begun) { // an identical actor stands for this one
				at = slices.IndexFunc(n.Held, func(other schedule.Step) bool {
					return e.opts.Classes[other.Actor] == e.opts.Classes[step.Actor] && !n.Begun[other.Actor] && e.opts.canonical(other, n.Held, n.Begun)
				})
			}
			if slices.Contains(n.Order, at) {
				return
			}
			add = append(add, at)
		}
	}
	if len(add) > 0 {
		n.Order = append(n.Order, add[0])
		return
	}
	for at, step := range n.Held { // none of them was held at that moment
		if !slices.Contains(n.Order, at) && e.opts.canonical(step, n.Held, n.Begun) {
			n.Order = append(n.Order, at)
		}
	}
}

// skip gives up the moment that a schedule did not reach again, and all moments after it.
func (e *fullSearch) skip() bool {
	e.path = e.path[:min(e.lost, len(e.path))]
	return e.next(Trace{})
}

func (e *fullSearch) restart() { e.path = nil }

func (e *fullSearch) bound() int { return schedule.Unbounded }

// after returns begun with actor added.
func after(begun []bool, actor int) []bool {
	out := append([]bool(nil), begun...)
	if actor < len(out) {
		out[actor] = true
	}
	return out
}
