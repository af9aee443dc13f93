package explore

import (
	"maps"
	"slices"
)

// AdoptRequest gives a new stage what another one has seen of the same request: its steps, what they touch, and whether
// some follow the answer. That takes the place of warm-ups and of FindLateSteps.
func AdoptRequest(s, from *Stage) {
	s.shape.adopt(&from.shape)
	s.after = max(s.after, from.after)
	s.timeouts.Store(from.timeouts.Load())

	from.mu.Lock()
	defer from.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = s.seen.Union(from.seen)
	s.limiting, s.inTurn = slices.Clone(from.limiting), from.inTurn
	maps.Copy(s.touches, from.touches)
}

func (s *shape) adopt(from *shape) {
	from.mu.Lock()
	defer from.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.steps, s.pause, s.answer = from.steps, from.pause, from.answer
	s.times, s.parallel = maps.Clone(from.times), maps.Clone(from.parallel)
}

// wasPlayed reports whether a request has taken the same steps in the search of an adopted stage.
func (s *Stage) wasPlayed(steps []namedStep) bool {
	var names []string
	for _, step := range steps {
		names = append(names, step.name)
	}
	return len(names) > 0 && slices.ContainsFunc(s.inTurn, func(played []string) bool { return slices.Equal(played, names) })
}

// noteInTurn keeps the steps of the last schedule without a preemption: those of a request, and of its duplicate.
func noteInTurn(system System, t Trace) {
	staged, is := system.(stageSystem)
	if !is || t.Preemptions() > 0 || waitsForJobs(system) {
		return
	}
	inTurn := make([][]string, len(staged.scenario.Actors))
	for actor := range inTurn {
		names := newPointNamer()
		for _, taken := range t.Steps {
			if step := taken.Step; step.Actor == actor {
				step.Actor = 0 // as at a crash point
				inTurn[actor] = append(inTurn[actor], names.take(step).name)
			}
		}
	}
	staged.stage.mu.Lock()
	defer staged.stage.mu.Unlock()
	staged.stage.inTurn = inTurn
}
