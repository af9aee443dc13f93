package explore

import (
	"maps"
	"slices"
)

// Knowledge is a part of what a stage has found out about a service.
type Knowledge int

const (
	// OfJobs takes the place of RecordBackground and FindJobs.
	OfJobs Knowledge = iota
	// OfRequest has the steps of the request. It takes the place of warm-ups and of FindLateSteps.
	OfRequest
)

// Adopt gives a new stage some knowledge of another stage. Both parts include what each statement touches, and how long
// steps follow an answer. Only the other stage may play schedules meanwhile.
func Adopt(s, from *Stage, part Knowledge) {
	from.mu.Lock()
	touches := maps.Clone(from.touches)
	from.mu.Unlock()
	s.mu.Lock()
	maps.Copy(s.touches, touches)
	s.mu.Unlock()
	s.after = max(s.after, from.after)
	s.callsLate = s.callsLate || from.callsLate

	switch part {
	case OfJobs:
		s.jobs.adopt(&from.jobs)
		s.forgetTimeoutsOf(s.jobs.idleForms)
	case OfRequest:
		s.adoptSteps(from)
	}
}

func (j *jobs) adopt(known *jobs) {
	known.locked(func() {
		j.locked(func() {
			j.findings = known.findings
			j.all, j.gaps, j.blocking = nil, maps.Clone(known.gaps), maps.Clone(known.blocking)
			for _, job := range known.all {
				own := *job
				j.all = append(j.all, &own)
			}
		})
	})
	j.active.Store(true)
}

func (s *Stage) adoptSteps(from *Stage) {
	s.shape.adopt(&from.shape)
	s.timeouts.Store(from.timeouts.Load())

	from.mu.Lock()
	defer from.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = s.seen.Union(from.seen)
	s.limiting, s.played = slices.Clone(from.limiting), from.played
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
	return len(names) > 0 && slices.ContainsFunc(s.played, func(played []string) bool { return slices.Equal(played, names) })
}

// notePlayed keeps the steps that each request has taken in a schedule without a preemption, or in a likely race.
func notePlayed(system System, t Trace, likely bool) {
	staged, is := system.(stageSystem)
	if !is || t.Preemptions() > 0 && !likely || waitsForJobs(system) {
		return
	}
	played := make([][]string, len(staged.scenario.Actors))
	for actor := range played {
		names := newPointNamer()
		for _, taken := range t.Steps {
			if step := taken.Step; step.Actor == actor {
				step.Actor = 0 // as at a crash point
				played[actor] = append(played[actor], names.take(step).name)
			}
		}
	}
	staged.stage.mu.Lock()
	defer staged.stage.mu.Unlock()
	if likely { // they are few
		played = slices.Concat(staged.stage.played, played)
	}
	staged.stage.played = played
}
