package joblib

import "context"

// Counts are those of the unfinished jobs in all queues.
type Counts struct {
	Due   int // they wait or run
	Later int
}

// CountsOf reads them. Unlike Backlog, it lets no delay pass.
func CountsOf(ctx context.Context, t *Tracker) (c Counts) {
	for _, u := range t.Uses() {
		t.mu.Lock()
		for _, q := range t.count(ctx, u) {
			c.Due, c.Later = c.Due+q.waiting+q.running, c.Later+q.later
		}
		t.mu.Unlock()
	}
	return c
}

// Exceed reports whether a job was added since earlier counts.
func (c Counts) Exceed(before Counts) bool { return c.Due > before.Due || c.Later > before.Later }
