package operation

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// This file measures how late the work of a request comes.

// watchReference gives the work of a first operation its time, and notes how late the last of it came.
func (r *Runner) watchReference(ctx context.Context, sent Sent) {
	r.AwaitQueues(ctx)
	early := r.Changes(ctx)
	worked := sent.Grew(early)
	end := tracker.End{AtLeast: r.WorkWithin(), Changed: func() bool { return sent.Grew(r.Changes(ctx)) }}
	if sent.Promised && !r.bed.FeedsItself() && !r.AwaitsEffects() {
		end.First = latest
	}
	seen, err := end.Await(ctx) // End asks ctx
	if seen.Last > 0 {
		r.measured = seen.Last
	}
	if end.First > 0 {
		same := len(r.Changes(ctx).Changes) == len(early.Changes)
		habit.Of(r.bed.Target).NothingFollows.Store(err == nil && worked && same)
	}
}
