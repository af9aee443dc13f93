package wait

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// These waits are the same for every service.

// ForLateWrite waits while something is missing that the service may write just after its answer. Jobs stay paused.
func ForLateWrite(ctx context.Context, missing func() bool) {
	_, _ = tracker.End{Missing: missing, Within: service.Promptly}.Await(ctx) // the caller asks ctx
}

// ForLastSteps waits for the statements that follow the answers of warm-ups. prompt says that none has been seen so far.
func ForLastSteps(ctx context.Context, prompt bool) error {
	if prompt {
		return service.Pause(ctx, service.SampleEvery)
	}
	return service.Pause(ctx, service.Promptly)
}

// loggedWithin is how long after its answer a service may log the error.
const loggedWithin = 300 * time.Millisecond

// ForLog gives the service the time to log the error behind its last answer.
func ForLog() { time.Sleep(loggedWithin) }

// ForLastChange waits some time for a change, and then until there has been no change for another time. It returns when
// the last change came, or 0. It gives up at a change after the first time.
func ForLastChange(ctx context.Context, changed func() bool, first, then time.Duration) time.Duration {
	seen, _ := tracker.End{Changed: changed, First: first, Quiet: then, AtMost: first}.Await(ctx) // the caller asks ctx
	return seen.Last
}
