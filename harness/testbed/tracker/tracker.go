// Package tracker says when the work of operations has ended, for all probes. Jobs whose steps the explorer holds do not
// run by themselves, so explore.Stage.RunJobs takes them to their end instead.
package tracker

import (
	"context"
	"time"
)

// The time between two looks grows while nothing happens, so that a slow service keeps the processors.
const (
	shortestLook = 10 * time.Millisecond
	longestLook  = 50 * time.Millisecond
)

// Queues hold what a service has queued for itself. A testbed has them.
type Queues interface {
	AwaitConsumers(context.Context) (left int)
	Backlog(context.Context) int
}

// End says by which signs the end of some work is known. Await looks for them in this order. Each may be left out.
type End struct {
	// The queues are empty.
	Queues Queues

	// All that must come is there, or has had its time.
	Missing func() bool
	Within  time.Duration

	// Nothing has changed for a while. Changed reports whether something has since its last call.
	Changed func() bool
	Quiet   time.Duration
	First   time.Duration // in place of Quiet until the first change, if it is longer
	AtLeast time.Duration // whatever changes
	AtMost  time.Duration // a later change ends the wait; 0 for no limit
}

// Ended is what a wait has seen.
type Ended struct {
	Queued   int           // messages and jobs that their consumers have not finished
	Missing  bool          // a part of the work has not come
	Restless bool          // the changes went on past AtMost
	Last     time.Duration // from the other signs to the last change; 0 for none
}

// Await returns at the end of the work, or with the error of ctx.
func (e End) Await(ctx context.Context) (seen Ended, _ error) {
	seen.Queued = e.awaitQueues(ctx)
	began, waited := time.Now(), false
	for e.Missing != nil {
		isLast := time.Since(began) >= e.Within // the last look begins after the time, however long a look takes
		if seen.Missing = e.Missing(); !seen.Missing || isLast || !pause(ctx, began, began.Add(e.Within)) {
			break
		}
		waited = true
	}
	if waited { // the late part may have queued more
		seen.Queued = e.awaitQueues(ctx)
	}
	seen.Last, seen.Restless = e.awaitQuiet(ctx)
	if e.Queues != nil && e.silence() > 0 && e.Queues.Backlog(ctx) > seen.Queued { // a request may queue a job after its answer
		seen.Queued = e.awaitQueues(ctx)
	}
	return seen, ctx.Err()
}

func (e End) awaitQueues(ctx context.Context) (left int) {
	if e.Queues == nil {
		return 0
	}
	return e.Queues.AwaitConsumers(ctx)
}

// silence is how long awaitQuiet takes if nothing changes.
func (e End) silence() time.Duration { return max(e.Quiet, e.First, e.AtLeast) }

func (e End) awaitQuiet(ctx context.Context) (last time.Duration, restless bool) {
	began := time.Now()
	for until := e.silence(); until > 0 && pause(ctx, began.Add(last), began.Add(until)); {
		looked := time.Since(began)
		if e.Changed != nil && e.Changed() {
			if last = time.Since(began); e.AtMost > 0 && last > e.AtMost {
				return last, true
			}
			until = max(last+e.Quiet, e.AtLeast)
		}
		if looked >= until || e.Quiet == 0 && last >= until {
			break
		}
	}
	return last, false
}

// pause waits for the next look, which comes at a deadline or before. It reports whether ctx goes on.
func pause(ctx context.Context, since, deadline time.Time) bool {
	d := min(max(time.Since(since)/4, shortestLook), longestLook, time.Until(deadline))
	select {
	case <-time.After(d):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
