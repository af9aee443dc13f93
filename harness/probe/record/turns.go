package record

import (
	"context"
	"sync/atomic"
	"time"
)

// nestedAfter is how long a request may keep the others waiting. It may itself wait for one of them, such as its call
// to a mock in the same process.
const nestedAfter = 500 * time.Millisecond

// turns let one request at a time change the stores.
type turns struct {
	queued  atomic.Int32              // requests in await
	taken   chan struct{}             // holds a value during a turn
	waiting atomic.Pointer[time.Time] // since when the request of this turn waits for its answer; nil if it does not
}

func newTurns() *turns { return &turns{taken: make(chan struct{}, 1)} }

// await reports false if the request must pass without a turn.
func (t *turns) await(ctx context.Context) bool {
	t.queued.Add(1)
	defer t.queued.Add(-1)
	look := time.NewTicker(nestedAfter / 5)
	defer look.Stop()
	for {
		select {
		case t.taken <- struct{}{}:
			return true
		case <-ctx.Done():
			return false
		case <-look.C:
			if since := t.waiting.Load(); since != nil && time.Since(*since) > nestedAfter {
				return false
			}
		}
	}
}

func (t *turns) isAwaited() bool { return t.queued.Load() > 0 }

func (t *turns) noteSent()     { t.waiting.Store(new(time.Now())) }
func (t *turns) noteAnswered() { t.waiting.Store(nil) }
func (t *turns) end()          { <-t.taken }

// close waits for the last turn.
func (t *turns) close() { t.taken <- struct{}{} }
