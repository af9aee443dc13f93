package explore

import (
	"context"
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// reversals explores all schedules of long requests, but only one of those that order their conflicting steps alike.
//
// Two steps race if they conflict, and nothing else orders them. For each race of each schedule, it plans the steps that
// do not depend on the first one, and then the second. It plays that plan unless some schedule has begun so already.
// Any order can be reached by such reversals, as in optimal DPOR (Abdulla, Aronis, Jonsson and Sagonas, 2014). A plan
// names its steps, so the steps that conflict with nothing may differ between schedules.
type reversals struct {
	opts    Options
	seed    maphash.Seed
	played  []map[uint64]bool // the signatures of the steps of each schedule
	planned map[uint64]bool
	queue   []plan
	current plan
	walk    *switchWalk
	misses  *misses
}

// plan is the beginning of a schedule.
type plan struct {
	names      []string
	signatures []uint64
	tries      int
}

// event is a step that others can notice.
type event struct {
	name      string
	label     string // the name, whichever actor takes the step
	thread    int
	all       schedule.Footprint // with the blocked steps that it let continue
	follows   [][2]int           // the steps after which its request sent it, each with its event
	past      []bool             // events that it depends on, and itself
	racesWith []int
}

func newReversals(o Options, m *misses) *reversals {
	return &reversals{opts: o, seed: maphash.MakeSeed(), planned: map[uint64]bool{}, misses: m}
}

func (r *reversals) start() stepPolicy {
	r.walk = newSwitchWalk(r.opts, nil)
	r.walk.plan = r.current.names
	return r.walk
}

func (*reversals) bound() int       { return schedule.Unbounded }
func (*reversals) rest(int) []Share { return nil }
func (r *reversals) restart()       { *r = *newReversals(r.opts, r.misses) }

func (r *reversals) next(played Trace) bool {
	if missed := r.walk.missed; missed != "" {
		if r.current.tries++; r.current.tries <= retries {
			return true
		}
		r.misses.note(r.walk, missed)
	}
	r.misses.learn(r.walk)
	r.add(played)
	return r.skip()
}

// skip turns to the next plan that no schedule has followed.
func (r *reversals) skip() bool {
	for len(r.queue) > 0 {
		if r.current, r.queue = r.queue[0], r.queue[1:]; !r.wasPlayed(r.current) {
			return true
		}
	}
	return false
}

func (r *reversals) wasPlayed(p plan) bool {
	return slices.ContainsFunc(r.played, func(has map[uint64]bool) bool {
		for _, signature := range slices.Backward(p.signatures) {
			if !has[signature] {
				return false
			}
		}
		return true
	})
}

// add notes a schedule that a switchWalk has played, and plans the reversal of each of its races.
func (r *reversals) add(t Trace) {
	events := eventsOf(t)
	same := func(thread int) int { return thread }
	for _, rename := range r.renamings(same) {
		has := map[uint64]bool{}
		for i, e := range events {
			if t.interrupted() {
				return
			}
			has[r.signature(e, events[:i], rename)] = true
		}
		r.played = append(r.played, has)
	}
	signatures := make([]uint64, len(events))
	for i, e := range events {
		if t.interrupted() {
			return
		}
		signatures[i] = r.signature(e, events[:i], same)
	}
	for _, second := range events {
		for _, first := range second.racesWith {
			if t.interrupted() {
				return
			}
			var p plan
			var kept []event
			for i, e := range events {
				if !e.past[first] {
					kept, p.names, p.signatures = append(kept, e), append(p.names, e.name), append(p.signatures, signatures[i])
				}
			}
			p.names, p.signatures = append(p.names, second.name), append(p.signatures, r.signature(second, kept, same))
			var id uint64
			for _, signature := range p.signatures {
				id += signature
			}
			if !r.planned[id] {
				r.planned[id], r.queue = true, append(r.queue, p)
			}
		}
	}
}

// renamings lists the ways to name the threads that leave a schedule possible: two identical requests may swap.
func (r *reversals) renamings(same func(int) int) []func(int) int {
	c := r.opts.Classes
	if !r.opts.Symmetry || len(c) < 2 || c[0] == "" || c[0] != c[1] {
		return []func(int) int{same}
	}
	return []func(int) int{same, func(thread int) int {
		if thread == 0 || thread == 1 {
			return 1 - thread
		}
		return thread
	}}
}

// signature identifies an event together with the conflicting events of others that come before it.
func (r *reversals) signature(e event, before []event, rename func(int) int) uint64 {
	hash := func(e event, salt uint64) uint64 {
		return maphash.String(r.seed, fmt.Sprint(rename(e.thread), " ", e.label, salt))
	}
	var sum uint64
	for _, other := range before {
		if other.thread != e.thread && !schedule.Independent(other.all, e.all) {
			sum += hash(other, 0)
		}
	}
	return hash(e, sum)
}

// eventsOf lists the events of a schedule, with their order and their races. It is nil after an interruption.
func eventsOf(t Trace) (events []event) {
	labels := map[int]*namer{}
	leadsTo := map[int][][2]int{} // by thread, the steps and events that it has taken, or that let it continue
	for n, step := range t.walk.steps {
		did := t.effects[n]
		if step.Footprint.Local() && len(did.threads) == 0 {
			continue
		}
		if labels[did.thread] == nil {
			labels[did.thread] = newNamer()
		}
		anyone := step.Step
		anyone.Actor = 0
		e := event{name: step.name, label: labels[did.thread].take(anyone).name, thread: did.thread, all: did.footprint()}
		e.follows = leadsTo[e.thread]
		for len(e.follows) > 0 && e.follows[len(e.follows)-1][0] >= t.walk.arrived[n] { // both were sent at the same time
			e.follows = e.follows[:len(e.follows)-1]
		}
		for _, thread := range append([]int{e.thread}, did.threads...) {
			leadsTo[thread] = append(leadsTo[thread], [2]int{n, len(events)})
		}
		events = append(events, e)
	}
	for i := range events {
		if t.interrupted() {
			return nil
		}
		e := &events[i]
		e.past = make([]bool, len(events))
		for _, earlier := range slices.Backward(e.follows) {
			if !e.past[earlier[1]] {
				join(e.past, events[earlier[1]].past)
			}
		}
		for j := i - 1; j >= 0; j-- {
			if !e.past[j] && !schedule.Independent(events[j].all, e.all) {
				if events[j].thread != e.thread {
					e.racesWith = append(e.racesWith, j)
				}
				join(e.past, events[j].past)
			}
		}
		e.past[i] = true
	}
	return events
}

// shrink leaves out the switches of a violating schedule that the violation does not need. Its result shows all steps.
func (s *search) shrink(ctx context.Context, found Trace, invariant string) Trace {
	switches, system := found.walk.switches[:found.walk.made], unhurried(s.system)
	try := func(switches []schedule.Switch) bool {
		t, err := play(ctx, system, newSwitchWalk(Options{}, switches))
		breaks := err == nil && t.Outcome.Breaks(invariant)
		if breaks {
			found = t
		}
		return breaks
	}
	shown := false
	for at := 0; at < len(switches) && len(switches) > 2 && s.hasTime(ctx); at++ { // most races need one
		if try(switches[at : at+1]) {
			return found
		}
	}
	for size := 2; size > 0; size-- { // a switch to a request and the one back go together
		for at := len(switches) - size; at >= 0 && len(switches) > size && s.hasTime(ctx); at-- {
			if fewer := slices.Delete(slices.Clone(switches), at, at+size); try(fewer) {
				switches, shown = fewer, true
				at = min(at, len(switches)-size+1)
			}
		}
	}
	if !shown {
		try(switches)
	}
	return found
}
