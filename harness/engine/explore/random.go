package explore

import (
	"math/rand/v2"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// randomSearch plays random schedules by priorities (PCT; Burckhardt, Kothari, Musuvathi and Nagarakatte, 2010). The actor with the highest priority goes
// on, and at depth-1 random steps the one that runs falls behind all others. An error that shows whenever depth steps come in a certain order is found by
// each schedule with a probability of at least 1/(actors · steps^(depth-1)).
type randomSearch struct {
	opts   Options
	played int
	steps  int // of the longest schedule so far
}

func (s *randomSearch) start() stepPolicy {
	w := &randomWalk{
		search: s, random: rand.New(rand.NewPCG(s.opts.Seed, uint64(s.played))), begun: make([]bool, len(s.opts.Classes)), priorities: map[int]int{},
		lowest: 0,
	}
	for range s.opts.Depth - 1 {
		w.falls = append(w.falls, w.random.IntN(max(s.steps, 1)))
	}
	return w
}

func (s *randomSearch) next(played Trace) bool {
	s.played++
	s.steps = max(s.steps, len(played.Steps))
	return s.played < s.opts.Random
}

func (s *randomSearch) skip() bool { return s.next(Trace{}) }

func (s *randomSearch) restart() {}

func (s *randomSearch) bound() int { return schedule.Unbounded }

// chances are the probabilities that the schedules so far have found an error of each depth, from 1.
func (s *randomSearch) chances(actors int) (out []float64) {
	each := 1 / float64(max(actors, 1))
	for range s.opts.Depth {
		missed := 1.0
		for range s.played {
			missed *= 1 - each
		}
		out = append(out, 1-missed)
		each /= float64(max(s.steps, 1))
	}
	return out
}

type randomWalk struct {
	search     *randomSearch
	random     *rand.Rand
	begun      []bool
	priorities map[int]int // of the actors that have been held; the highest runs
	lowest     int
	falls      []int // the steps before which the running actor falls behind
	at         int   // steps that others can notice
}

func (w *randomWalk) choose(_ int, m Moment, _ effect) (int, bool, error) {
	if taken, forced := w.search.opts.findLocalStep(m, w.begun); forced {
		return taken, true, nil
	}
	for _, step := range m.Held {
		if _, known := w.priorities[step.Actor]; !known {
			w.priorities[step.Actor] = 1 + w.random.IntN(1<<30)
		}
	}
	highest := func() int {
		best := 0
		for i, step := range m.Held {
			if w.priorities[step.Actor] > w.priorities[m.Held[best].Actor] {
				best = i
			}
		}
		return best
	}
	if slices.Contains(w.falls, w.at) {
		w.lowest--
		w.priorities[m.Held[highest()].Actor] = w.lowest
	}
	w.at++
	return highest(), true, nil
}

// rest implements strategy. Other machines can play the schedules of other seeds.
func (s *randomSearch) rest(int) []Share { return nil }
