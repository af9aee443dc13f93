package explore

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/schedule"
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
	known   map[string]string // texts of all steps so far, by name

	predicted        int // schedules that were played
	open, notChecked []string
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
func (g *guided) restart()       { *g = guided{opts: g.opts, known: map[string]string{}} }

func (g *guided) next(Trace) bool {
	w := g.walk
	if missed := w.pending(); missed != nil {
		if g.current.tries++; g.current.tries <= retries {
			return true
		}
		g.noteMissed(*missed)
		return g.skip()
	}
	if rank := g.current.rank(); rank > 0 && rank <= enough {
		g.predicted++
	}
	if w.parallel {
		g.notChecked = schedule.AddNew(g.notChecked, "all orders of the statements that one request sends at the same time. "+
			"They ran in a fixed order, and each of them ran ahead of the others before a switch")
	}
	for _, step := range w.steps {
		g.known[step.name] = step.SQL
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
		if len(queue) > 0 {
			g.current, g.queues[rank] = queue[0], queue[1:]
			return true
		}
	}
	return false
}

// noteMissed reports a switch whose step did not come. A step may be gone, such as a read that filled a cache. If
// unknown steps came instead, their orders were not explored.
func (g *guided) noteMissed(s schedule.Switch) {
	unknown := slices.IndexFunc(g.walk.steps, func(step namedStep) bool {
		_, known := g.known[step.name]
		return !known && !(g.opts.Reduce && step.Footprint.Local())
	})
	switch {
	case unknown < 0:
		g.notChecked = schedule.AddNew(g.notChecked, "a switch after a step that did not come again: "+schedule.OneLine(g.known[s.After]))
	case g.open == nil:
		g.open = []string{fmt.Sprintf("%v: %s", ErrDiverged, schedule.OneLine(g.walk.steps[unknown].SQL))}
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

// exploreGuided explores long requests. Only finished bounds count for the verdict; predictions do not.
func (s *search) exploreGuided(ctx context.Context) error {
	g, r := &guided{opts: s.opts}, &s.result
	g.restart()
	done, err := s.all(ctx, g, s.opts.Time)
	r.Predicted, r.NotChecked = g.predicted, g.notChecked
	s.open(g.open...)
	switch left := g.unfinished(); {
	case s.opts.Preemptions != Rising:
	case s.over():
		r.Preemptions = g.bound()
	case done:
		r.Preemptions = schedule.Unbounded
	default:
		left.Took = s.each() * time.Duration(left.Schedules)
		r.Preemptions, r.Next = max(0, left.Preemptions-1), &left
	}
	return err
}
