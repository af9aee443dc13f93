package joblib

import (
	"context"
	"slices"
	"time"
)

// Untaken names the queues from which no worker has ever taken a job, and in which Backlog has seen jobs wait for at
// least some time. It asks no store.
func (t *Tracker) Untaken(waited time.Duration) (queues []string) {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.remember(func(m *Memory) {
		for name, q := range t.queues {
			attended, known := m.attended[name]
			if !attended && q.waiting > 0 && (known || t.counted.Sub(q.since) >= waited) {
				queues = append(queues, name)
			}
		}
	})
	slices.Sort(queues)
	return queues
}

// Attended reports whether a worker has taken a job from a queue. A queue that a rewind has emptied does not count.
func (t *Tracker) Attended(queue string) (attended bool) {
	t.remember(func(m *Memory) { attended = m.attended[queue] })
	return attended
}

// FindAll is Find for all libraries, also after the first looks.
func (t *Tracker) FindAll(ctx context.Context) {
	t.remember(func(m *Memory) { m.looks = min(m.looks, firstLooks-1) })
	t.Find(ctx)
}
