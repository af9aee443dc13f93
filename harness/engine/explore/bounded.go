package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// bounded explores by the number of preemptions (Musuvathi and Qadeer, 2007): first all schedules without one, then those with one, and so on,
// none twice. Most races need one or two preemptions, so the first violation found is also short to read.
type bounded struct {
	opts    Options
	limit   int // the highest number of preemptions that is explored for now
	from    int // the lowest one that was not explored before
	begun   bool
	level   int
	buckets [][]*prefix // what is left to play, by preemptions
	at      *prefix     // the beginning of the current schedule
	current []choice    // the same in order
	beyond  int         // prefixes that were left to other machines
}

// prefix is the beginning of a schedule: another one, and a step after it. After a prefix, the actor that runs goes on.
type prefix struct {
	before *prefix
	choice choice
}

// choice is the step that was released at a moment, both by their ids.
type choice struct {
	moment, step string
}

func newBounded(o Options) *bounded { return &bounded{opts: o, limit: o.Preemptions} }

func (b *bounded) bound() int { return b.level }

func (b *bounded) start() stepPolicy {
	b.begun = true
	return &boundedWalk{search: b, begun: make([]bool, len(b.opts.Classes)), last: -1}
}

// next turns to the next prefix within the limit.
func (b *bounded) next(Trace) bool {
	for ; b.level <= b.limit && b.level < len(b.buckets); b.level++ {
		if bucket := b.buckets[b.level]; len(bucket) > 0 {
			b.at, b.current = bucket[0], nil
			for p := b.at; p != nil; p = p.before { // the earliest switch first: after a look, and before what follows from it
				b.current = append(b.current, p.choice)
			}
			slices.Reverse(b.current)
			b.buckets[b.level] = bucket[1:]
			return true
		}
	}
	return false
}

func (b *bounded) skip() bool { return b.next(Trace{}) }

func (b *bounded) restart() { *b = bounded{opts: b.opts, limit: b.limit} }

// left counts the schedules that are known to need more preemptions than the limit.
func (b *bounded) left() (count int) {
	for _, bucket := range b.buckets {
		count += len(bucket)
	}
	return count + b.beyond
}

// boundedWalk follows the current prefix. At each moment after it, the other choices are queued as new prefixes.
type boundedWalk struct {
	search *bounded
	begun  []bool
	last   int
	spent  int // preemptions
	done   *prefix
}

func (w *boundedWalk) choose(n int, m Moment, _ effect) (int, bool, error) {
	moment, opts := m.id(), w.search.opts
	taken, forced := opts.findLocalStep(m, w.begun)
	switch {
	case n < len(w.search.current):
		want := w.search.current[n]
		taken = slices.IndexFunc(m.Held, func(s schedule.Step) bool { return stepID(s) == want.step })
		// The last choice of a prefix was queued at a moment that was seen, so that moment must be the same too.
		if taken < 0 || moment != want.moment {
			return 0, false, diverged(n, want.moment, moment)
		}
	case !forced:
		// Go on with the actor that runs, or with the first that can.
		taken = slices.IndexFunc(m.Held, func(s schedule.Step) bool { return s.Actor == w.last })
		if taken < 0 {
			taken = max(0, slices.IndexFunc(m.Held, func(s schedule.Step) bool { return opts.canonical(s, m.Held, w.begun) }))
		}
		for i, step := range m.Held {
			spent := w.spent
			if w.preempts(m, step) {
				spent++
			}
			if i != taken && opts.canonical(step, m.Held, w.begun) && (spent <= opts.Preemptions || opts.Preemptions < 0) {
				for len(w.search.buckets) <= spent {
					w.search.buckets = append(w.search.buckets, nil)
				}
				w.search.buckets[spent] = append(w.search.buckets[spent], &prefix{w.done, choice{moment, stepID(step)}})
			}
		}
	}
	step := m.Held[taken]
	if w.preempts(m, step) {
		w.spent++
	}
	w.done = &prefix{w.done, choice{moment, stepID(step)}}
	w.begun = after(w.begun, step.Actor)
	if !w.isFree(step) {
		w.last = step.Actor
	}
	return taken, true, nil
}

// isFree reports whether the place of a step in the schedule means nothing. That needs a reduction, which releases a
// local step such as BEGIN at once. Without one, free switches would multiply the schedules of each bound.
func (w *boundedWalk) isFree(step schedule.Step) bool {
	return step.InLoop || w.search.opts.Reduce && step.Footprint.Local()
}

func (w *boundedWalk) preempts(m Moment, step schedule.Step) bool {
	return !w.isFree(step) && switchesAway(m, w.last, step)
}
