package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// markPoll notes whether a held step only asks again what its actor has asked before, because it waits for another one. The caller holds mu.
func (r *scheduleRun) markPoll(h *heldStep) {
	a := r.actors[h.step.Actor]
	again := r.pollCount(h.step.Actor, h.asks) >= pollsAfter+r.stage.ordinaryRepeats(h.step)
	if a.polled.asks != h.asks && !again {
		r.notePollEnd(h.step.Actor)
	}
	a.polled = lastPoll{}
	h.polls = again && !r.stage.isBoundedPoll(textOf(h.step))
}

// notePollEnd notes that an actor did something else after it had asked the same several times, although nobody had changed anything. The caller holds mu.
func (r *scheduleRun) notePollEnd(actor int) {
	if polled := r.actors[actor].polled; r.pollCount(actor, polled.asks) > 0 {
		r.stage.markBoundedPoll(polled.form)
	}
}

// pollCount is how often an actor has asked the same, and got the same reply, since others touched what the reply depends on. The caller holds mu.
func (r *scheduleRun) pollCount(actor int, asks string) int {
	known, ok := r.actors[actor].asked[asks]
	if !ok {
		return 0
	}
	for _, step := range r.took[known.since:] {
		if step.Actor != actor && !schedule.Independent(known.touches, step.Footprint) {
			delete(r.actors[actor].asked, asks)
			return 0
		}
	}
	return known.times
}

// lastPoll is the last step that an actor was let go on with although it seemed to wait for another one.
type lastPoll struct{ asks, form string }

// markBoundedPoll notes that requests go on after they have asked the same several times: they do not wait for others.
func (s *Stage) markBoundedPoll(form string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.noPolls, form) {
		s.noPolls, s.learned = append(s.noPolls, form), true
	}
}

func (s *Stage) isBoundedPoll(form string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Contains(s.noPolls, form)
}

// pollsAfter is how often a request asks the same and gets the same reply before it counts as waiting for another request.
const pollsAfter = 3

// pollState is the last reply to a step, and how often it came since another actor touched the same keys or rows.
type pollState struct {
	reply   string
	times   int
	touches schedule.Footprint
	since   int // steps that had ended before the reply
}

// noteReply notes the reply to a step. The caller holds mu.
func (r *scheduleRun) noteReply(h *heldStep, reply string) {
	if h.asks == "" {
		return
	}
	a := r.actors[h.step.Actor]
	if a.asked == nil {
		a.asked = map[string]pollState{}
	}
	times := r.pollCount(h.step.Actor, h.asks)
	if a.asked[h.asks].reply != reply {
		times = 0
	}
	a.asked[h.asks] = pollState{reply, times + 1, h.step.Footprint, len(r.took)}
}

// noteChange lets actors ask again that wait for a change of what a step has touched. The caller holds mu.
func (r *scheduleRun) noteChange(by *heldStep) {
	r.took = append(r.took, by.step)
	for i, a := range r.actors {
		if i == by.step.Actor {
			continue
		}
		for _, h := range a.held {
			h.polls = h.polls && schedule.Independent(h.step.Footprint, by.step.Footprint)
		}
	}
}
