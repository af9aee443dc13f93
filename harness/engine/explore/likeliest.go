package explore

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Likeliest returns options whose search plays only the few races of two requests that show most mistakes. Its result
// claims no bound.
func Likeliest(o Options) Options {
	o.likeliest, o.Hurried = true, true
	return o
}

// IsLikeliest reports whether some options come from Likeliest.
func IsLikeliest(o Options) bool { return o.likeliest }

// mostHolds bounds the races that follow the one in lock-step.
const mostHolds = 3

func (s *search) exploreLikeliest(ctx context.Context) error {
	s.result.Preemptions, s.result.Likeliest = 0, true
	var races strategy = &likeliest{opts: s.opts}
	if isLong(s.system) {
		m := &misses{reduced: s.opts.Reduce, known: map[string]string{}}
		races, s.usesNames = &firstPredicted{guided: &guided{opts: s.opts, misses: m}}, true
	}
	if whole, is := s.system.(stageSystem); is && s.opts.Reduce && whole.long() {
		s.system = hurried{whole}
	}
	_, err := s.all(ctx, races, s.opts.Time)
	return err
}

// firstPredicted takes the place of likeliest for long requests, whose steps only names can tell.
type firstPredicted struct {
	*guided
	played int
}

func (f *firstPredicted) skip() bool { return false }

func (f *firstPredicted) next(played Trace) bool {
	f.played++
	return f.played <= mostHolds && f.guided.next(played)
}

// likeliest plays two requests in lock-step. Then it holds one before each write that follows a read or a commit, and
// lets the other one run to its end.
type likeliest struct {
	opts    Options
	holds   []hold // that are left
	current *hold  // nil for lock-step
}

// hold stops an actor after a number of its own steps.
type hold struct{ actor, after int }

func (l *likeliest) start() stepPolicy { return &likeliestWalk{hold: l.current, last: 1} }
func (l *likeliest) skip() bool        { return l.next(Trace{}) }
func (l *likeliest) bound() int        { return schedule.Unbounded }
func (l *likeliest) rest(int) []Share  { return nil }

// restart does nothing, since no race is chosen by what its steps touch.
func (l *likeliest) restart() {}

func (l *likeliest) next(played Trace) bool {
	if l.current == nil {
		l.holds = l.holdsIn(played)
	}
	if len(l.holds) == 0 {
		return false
	}
	l.current, l.holds = &l.holds[0], l.holds[1:]
	return true
}

// holdsIn takes the steps of identical requests from the one that has done more, since the other may have lost the race.
func (l *likeliest) holdsIn(t Trace) []hold {
	first, second := holdsOf(t, 0), holdsOf(t, 1)
	if classes := l.opts.Classes; len(classes) < 2 || classes[0] == "" || classes[0] != classes[1] {
		return slices.Concat(first, second)
	}
	if len(second) > len(first) {
		return second
	}
	return first
}

// holdsOf keeps the first hold, which mostly lies before a claim, and the last ones, which lie before the work.
func holdsOf(t Trace, actor int) (holds []hold) {
	own, exposed := 0, false
	for _, taken := range t.Steps {
		s := taken.Step
		if s.Actor != actor {
			continue
		}
		if s.Writes && exposed {
			holds = append(holds, hold{actor, own})
		}
		own++
		if !s.Footprint.Local() {
			exposed = !s.Writes || !s.InTransaction
		}
	}
	if len(holds) > mostHolds {
		holds = slices.Delete(holds, 1, 1+len(holds)-mostHolds)
	}
	return holds
}

// likeliestWalk chooses the steps of one such race.
type likeliestWalk struct {
	hold *hold
	last int // the actor of the last step
	own  int // steps of the actor that is to be held
}

func (w *likeliestWalk) choose(_ int, m Moment, _ effect) (int, bool, error) {
	next := 1 - w.last
	if h := w.hold; h != nil && w.own < h.after {
		next = h.actor
	} else if h != nil {
		next = 1 - h.actor
	}
	at := slices.IndexFunc(m.Held, func(s schedule.Step) bool { return s.Actor == next })
	if at < 0 { // time passes last
		at = max(0, slices.IndexFunc(m.Held, func(s schedule.Step) bool { return s.Kind != schedule.Expire }))
	}
	w.last = min(m.Held[at].Actor, 1)
	if w.hold != nil && m.Held[at].Actor == w.hold.actor {
		w.own++
	}
	return at, true, nil
}
