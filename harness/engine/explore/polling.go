package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// markPoll notes whether a held step only asks again what its actor has asked before, because it waits for another one. The caller holds mu.
func (r *scheduleRun) markPoll(h *heldStep) {
	a := r.actors[h.step.Actor]
	h.poll = r.pollOf(h)
	again := h.poll.asks != ""
	h.polls = again && !r.stage.isBoundedPoll(h.poll.form)
	if !again && slices.Contains(a.polled.round, textOf(h.step)) {
		return // the next attempt has begun, perhaps with a new time or id
	}
	if a.polled.asks != h.asks && !again {
		r.notePollEnd(h.step.Actor)
	}
	a.polled = lastPoll{}
}

// pollOf returns the poll that a step repeats, or the zero value. A step repeats one with the same values and the same
// reply, or a write with any values that the store has refused. The caller holds mu.
func (r *scheduleRun) pollOf(h *heldStep) (p lastPoll) {
	actor, refused := h.step.Actor, refusalOf(h.step)
	switch {
	case r.pollCount(actor, h.asks) >= pollsAfter+r.stage.ordinaryRepeats(h.step):
		p = lastPoll{asks: h.asks, form: textOf(h.step)}
	case r.pollCount(actor, refused) >= pollsAfter+r.stage.shape.timesOf(h.step):
		p = lastPoll{asks: refused, form: refused}
	default:
		return p
	}
	for _, step := range r.took[r.actors[actor].asked[p.asks].since:] {
		if step.Actor == actor && textOf(step) != textOf(h.step) {
			p.round = schedule.AddNew(p.round, textOf(step))
		}
	}
	return p
}

// refusalOf is the name under which the refusals of a write are counted, whatever its values are.
func refusalOf(s schedule.Step) string { return "refused " + textOf(s) }

// noteRefusal counts the writes of one form that have changed nothing, such as attempts to insert a lock with the
// current time. The caller holds mu.
func (r *scheduleRun) noteRefusal(s schedule.Step, e schedule.Ended) {
	switch {
	case !s.Writes:
	case e.Code != "", e.None, e.Duplicate, s.Store.Traits().Parsed && e.Rows == 0:
		r.countReply(s, refusalOf(s), e.Code)
	default:
		delete(r.actors[s.Actor].asked, refusalOf(s))
	}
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
type lastPoll struct {
	asks, form string
	round      []string // forms of the other steps of each attempt, such as the rest of a transaction that is retried
}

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
	if h.asks != "" {
		r.countReply(h.step, h.asks, reply)
	}
}

func (r *scheduleRun) countReply(s schedule.Step, asks, reply string) {
	a := r.actors[s.Actor]
	if a.asked == nil {
		a.asked = map[string]pollState{}
	}
	times := r.pollCount(s.Actor, asks)
	if a.asked[asks].reply != reply {
		times = 0
	}
	a.asked[asks] = pollState{reply, times + 1, s.Footprint, len(r.took)}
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
