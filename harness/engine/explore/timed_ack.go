package explore

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// A consumer that acknowledges on a timer may do so for a message on which it still works. No order of steps shows that,
// since the work is over long before the timer fires. So its first write is held for a whole period of the timer.

// outwaitTimer does that before a step is released: once on a stage, or in every schedule if it has an effect.
func (r *scheduleRun) outwaitTimer(next schedule.Step) {
	if !next.Writes || next.Role != "" || r.stage.timerWaits.Load() || r.scenario.Saved == nil {
		return
	}
	period := r.stage.ackPeriod()
	r.mu.Lock()
	a := r.actors[next.Actor]
	due := period > 0 && !r.wrote && a.play == nil && a.cycle == nil
	r.wrote, a.outwaited = true, due
	if at := slices.IndexFunc(a.held, a.isEarlyAck); at >= 0 { // the timer has just fired, and will not while this waits
		r.send(a.held[at], wire.Action{})
	}
	r.mu.Unlock()
	if !due {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), period)
	defer cancel()
	r.stage.timerWaits.Store(!r.until(ctx, func() bool { return a.play != nil }))
	r.mu.Lock()
	defer r.mu.Unlock()
	a.outwaited = false
}

// AdoptTimer is for the harness itself. The timer is not outwaited again if it has done no harm on another stage.
func (s *Stage) AdoptTimer(from *Stage) { s.timerWaits.Store(from.timerWaits.Load()) }

// ackPeriod is a time within which the timer fires; 0 without one.
func (s *Stage) ackPeriod() (period time.Duration) {
	for _, b := range store.Having[store.Timed](s.stores) {
		period = max(period, b.AckPeriod())
	}
	return period
}

// isEarlyAck reports whether a step is the acknowledgement that outwaitTimer waits for. It passes unheld.
func (a *actorState) isEarlyAck(h *heldStep) bool {
	s, ok := h.raw.(*step.Step)
	return a.outwaited && ok && s.Role == step.Acknowledges
}
