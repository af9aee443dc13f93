package joblib

import (
	"maps"
	"time"
)

// Checkpoint returns a function that brings back the present counts. Jobs that a rewind of their store removes are then
// not taken for done. What the tracker has learned of the service stays.
func (t *Tracker) Checkpoint() (rewind func()) {
	if t == nil {
		return func() {}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	kept := maps.Clone(t.queues)
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.queues, t.counted, t.busy = maps.Clone(kept), time.Time{}, time.Time{}
	}
}
