package explore

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// afterMinorLong is afterMinor for long requests.
const afterMinorLong = 40

// guided explores long requests. Like bounded, it plays all schedules by their number of preemptions. But it plays the
// predicted ones first, and gives each schedule by its switches alone.
type guided struct {
	opts    Options
	current candidate
	queues  [][]candidate // by rank
	walk    *switchWalk
	misses  *misses
	// reversals takes over when the predicted schedules are played; nil if it does not.
	reversals *reversals
	predicted int // schedules that were played
}

// candidate is a schedule to play.
type candidate struct {
	switches    []schedule.Switch
	preemptions int
	unlikely    bool // one of its preemptions was not predicted
	tries       int
}

// rank orders the candidates: the predicted ones with few preemptions, then all others.
func (c candidate) rank() int {
	if c.unlikely || c.preemptions > enough {
		return enough + c.preemptions
	}
	return c.preemptions
}

func (g *guided) start() stepPolicy {
	g.walk = newSwitchWalk(g.opts, g.current.switches)
	return g.walk
}

func (g *guided) bound() int     { return g.current.preemptions }
func (*guided) rest(int) []Share { return nil }

func (g *guided) restart() {
	if *g = (guided{opts: g.opts, misses: g.misses, reversals: g.reversals}); g.reversals != nil {
		g.reversals.restart()
	}
}

func (g *guided) next(played Trace) bool {
	w := g.walk
	if missed := w.pending(); missed != nil {
		if g.current.tries++; g.current.tries <= retries {
			return true
		}
		g.misses.note(w, missed.After)
		return g.skip()
	}
	if rank := g.current.rank(); rank > 0 && rank <= enough {
		g.predicted++
	}
	g.misses.learn(w)
	if g.reversals != nil {
		g.reversals.add(played)
	}
	likely := predict(w.steps)
	for _, f := range w.forks {
		c := g.current
		c.switches, c.tries = append(slices.Clone(c.switches), f.Switch), 0
		if f.preempts {
			c.preemptions, c.unlikely = c.preemptions+1, c.unlikely || !likely[f.after]
		}
		if limit := g.opts.Preemptions; limit < 0 || c.preemptions <= limit {
			for len(g.queues) <= c.rank() {
				g.queues = append(g.queues, nil)
			}
			g.queues[c.rank()] = append(g.queues[c.rank()], c)
		}
	}
	return g.skip()
}

func (g *guided) skip() bool {
	for rank, queue := range g.queues {
		if len(queue) > 0 && (rank <= enough || g.reversals == nil) {
			g.current, g.queues[rank] = queue[0], queue[1:]
			return true
		}
	}
	return false
}

// misses keeps what a search of long requests could not play.
type misses struct {
	reduced          bool
	known            map[string]string // texts of all steps so far, by name
	open, notChecked []string
}

// learn notes the steps of a schedule.
func (m *misses) learn(w *switchWalk) {
	if w.parallel {
		m.notChecked = schedule.AddNew(m.notChecked, ownOrders)
	}
	for _, step := range w.steps {
		m.known[step.name] = step.SQL
	}
}

// note reports a step that did not come. A step may be gone, such as a read that filled a cache. If unknown steps came
// instead, their orders were not explored.
func (m *misses) note(w *switchWalk, name string) {
	unknown := slices.IndexFunc(w.steps, func(step namedStep) bool {
		_, known := m.known[step.name]
		return !known && !(m.reduced && step.Footprint.Local())
	})
	switch {
	case unknown < 0:
		m.notChecked = schedule.AddNew(m.notChecked, "a switch after a step that did not come again: "+schedule.OneLine(m.known[name]))
	case m.open == nil:
		m.open = []string{fmt.Sprintf("%v: %s", ErrDiverged, schedule.OneLine(w.steps[unknown].SQL))}
	}
}

// unfinished is the lowest bound that still has schedules, the current one included.
func (g *guided) unfinished() schedule.Bound {
	b := schedule.Bound{Preemptions: g.current.preemptions, Schedules: 1}
	for _, c := range slices.Concat(g.queues...) {
		if c.preemptions < b.Preemptions {
			b = schedule.Bound{Preemptions: c.preemptions}
		}
		if c.preemptions == b.Preemptions {
			b.Schedules++
		}
	}
	return b
}

// exploreGuided explores long or varying requests: first the predicted schedules, then all for most of the time, and if these are
// too many, as many bounds as there is time for. Predictions do not count for the verdict.
func (s *search) exploreGuided(ctx context.Context) (err error) {
	m, r := &misses{reduced: s.opts.Reduce, known: map[string]string{}}, &s.result
	g := &guided{opts: s.opts, misses: m}
	s.usesNames = true
	if s.opts.Reduce && s.opts.Preemptions < 0 {
		g.reversals = newReversals(s.opts, m)
	}
	if whole, is := s.system.(stageSystem); is && s.opts.Reduce && whole.long() {
		s.system = hurried{whole}
	}
	done, err := s.all(ctx, g, s.opts.Time)
	if all := g.reversals; all != nil && done && !s.over() && all.skip() {
		within := s.opts.Time
		if s.opts.Preemptions == Rising {
			within = within * 2 / 3
		}
		s.learned, g.reversals = false, nil
		if done, err = s.all(ctx, all, within); !done && err == nil && s.opts.Preemptions == Rising {
			if s.learned {
				g.restart()
			}
			if done = !s.learned && !g.skip(); !done {
				done, err = s.all(ctx, g, s.opts.Time)
			}
		}
	}
	r.Predicted, r.NotChecked = g.predicted, m.notChecked
	s.open(m.open...)
	switch left := g.unfinished(); {
	case s.opts.Preemptions != Rising:
	case s.over():
		r.Preemptions = s.found.Preemptions()
	case done:
		r.Preemptions = schedule.Unbounded
	default:
		left.Took = s.each() * time.Duration(left.Schedules)
		r.Preemptions, r.Next = max(0, left.Preemptions-1), &left
	}
	return err
}
