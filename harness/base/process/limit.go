package process

import (
	"context"
	"sync"
	"time"
)

// A service may wait for a store that the test starts, or even installs, at its first connection. That time is ours.

// ownTime runs while any store starts. Testbeds share servers and installations, so it is one for the whole program.
var ownTime stopwatch

type stopwatch struct {
	mu      sync.Mutex
	running int
	looked  time.Time
	total   time.Duration
}

func (s *stopwatch) add(starts int) (total time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if s.running > 0 {
		s.total += now.Sub(s.looked)
	}
	s.running += starts
	s.looked = now
	return s.total
}

// BeginOwnStart says that a store of the test is starting. The caller calls end once.
func BeginOwnStart() (end func()) {
	ownTime.add(1)
	return func() { ownTime.add(-1) }
}

const mostExtensions = 5

// Within bounds a wait. If its time is over, it waits again for as long as the test's own stores were starting.
func Within(ctx context.Context, limit time.Duration, wait func(context.Context) error) (err error) {
	for range 1 + mostExtensions {
		before := ownTime.add(0)
		bounded, cancel := context.WithTimeout(ctx, limit)
		err = wait(bounded)
		isLate := err != nil && bounded.Err() != nil && ctx.Err() == nil
		cancel()
		limit = ownTime.add(0) - before
		if !isLate || limit == 0 {
			break
		}
	}
	return err
}
