package wait

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// reference gives the work of a first operation its time, and notes how late its last change came.
type reference struct{ *Work }

func (w reference) Wait(ctx context.Context, _ Purpose, sent Sent) (Completion, error) {
	w.awaitFreely(ctx, tracker.End{})
	early := w.window.Changes(ctx)
	worked, hasSent := sent.Grew(early), w.hasSent()
	f := w.Profile()
	end := tracker.End{AtLeast: f.WorkWithin(), Changed: func() bool { return sent.Grew(w.window.Changes(ctx)) }}
	if sent.Promised && !f.FeedsItself && f.Effects == 0 {
		end.First = Latest
	}
	seen, err := end.Await(ctx)
	if seen.Last > 0 {
		w.noteLag(seen.Last)
	}
	same := err == nil && len(w.window.Changes(ctx).Changes) == len(early.Changes)
	silent := same && !hasSent()
	w.locked(func() {
		w.expected.Silent = silent
		if end.First > 0 {
			w.expected.NothingFollows = worked && same
		}
	})
	return Completion{}, err
}

func (w reference) noteLag(lag time.Duration) {
	if b := w.service.Background(); b.FeedsItself && !b.LosesJobs {
		lag = max(lag, Tick) // the queues were empty, so a relay feeds them; it may have been early by chance
	}
	w.locked(func() { w.measured.Lag = lag })
}
