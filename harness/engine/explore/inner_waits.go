package explore

import (
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

// innerWaits knows where requests wait for each other inside their process. A request that is only slow, as while it
// opens a connection, looks the same for a short time. So the first silence at each place must last longer.
type innerWaits struct {
	longer time.Duration
	after  sync.Map // has the numbers of steps after which one has lasted so long
}

// ProveInnerWaits lets a short Quiet count only where a request has once been silent for longer than that, by some time.
// No schedule may be under way.
func ProveInnerWaits(s *Stage, longer time.Duration) { s.inner.longer = longer }

// timeToProve is how much longer than usual some actors must be silent now.
func (r *scheduleRun) timeToProve(actors ...int) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.holdsUpConnection() {
		return 0
	}
	for _, i := range actors {
		_, proved := r.stage.inner.after.Load(r.actors[i].steps)
		if !proved {
			return r.stage.inner.longer
		}
	}
	return 0
}

// holdsUpConnection reports whether a step waits behind a held one, on a connection that the requests share. That
// explains the silence of its request. It stays true for the schedule, because that step may count for the wrong
// request. The caller holds mu.
func (r *scheduleRun) holdsUpConnection() bool {
	isFollowed := func(h *heldStep) bool {
		raw, isStep := h.raw.(*step.Step)
		return isStep && raw.IsFollowed != nil && raw.IsFollowed()
	}
	holds := func(a *actorState) bool { return slices.ContainsFunc(a.held, isFollowed) }
	r.heldUp = r.heldUp || slices.ContainsFunc(r.actors, holds)
	return r.heldUp
}

// HasInnerWaits reports whether a schedule has gone on without a silent actor.
func HasInnerWaits(s *Stage) bool {
	for range s.inner.after.Range {
		return true
	}
	return false
}
