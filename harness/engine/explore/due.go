package explore

import "context"

// startDue starts an actor that the steps so far have given something to send. It is called while no actor runs, so
// that the same steps always start it at the same moment.
func (r *scheduleRun) startDue(ctx context.Context) bool {
	for i, actor := range r.scenario.Actors {
		if actor.Due == nil {
			continue
		}
		r.mu.Lock()
		idle := r.finished(r.actors[i])
		r.mu.Unlock()
		if !idle || !actor.Due(r.c) {
			continue
		}
		r.mu.Lock()
		r.actors[i].play, r.actors[i].last, r.actors[i].quiet = nil, "", false
		r.events.started = append(r.events.started, i)
		r.notify()
		r.mu.Unlock()
		r.start(ctx, i)
		return true
	}
	return false
}
