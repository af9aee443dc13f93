package explore

import "github.com/idemstorm/idemstorm/harness/store/step"

// asking notes whether a job asks again for something, as one does that waits for the commit of its request.
type asking struct {
	asked map[string]bool // see keyOf
	again bool
}

// note takes a step that the idle service does not send. A nil asking ignores it.
func (a *asking) note(s sighting, e step.Ending) {
	switch {
	case a == nil:
	case s.isDelivery():
		a.again = a.again || s.isRedelivery()
	case !s.writes || e.Nothing || e.Failed:
		key := keyOf(s, e)
		a.again = a.again || a.asked[key]
		a.asked[key] = true
	}
}

// JobsAskAgain reports whether a job got its message again during a wait, or repeated a step that changed nothing.
func JobsAskAgain(s *Stage, wait func()) bool {
	j := &s.jobs
	seen := &asking{asked: map[string]bool{}}
	j.locked(func() { j.asking = seen })
	wait()
	j.locked(func() { j.asking = nil })
	return seen.again
}
