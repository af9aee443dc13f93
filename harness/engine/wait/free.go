package wait

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// freeJobs waits for jobs that run by themselves: until their queues are empty, and then for a silence.
type freeJobs struct{ *Work }

func (w freeJobs) Wait(ctx context.Context, p Purpose, sent Sent) (Completion, error) {
	switch {
	case p == WarmUp: // its work gets its time before the next window opens
		return Completion{}, nil
	case sent.Enough != nil:
		missing := func() bool { return !sent.Enough(w.window.Changes(ctx)) }
		return w.awaitFreely(ctx, w.untilEnough(p, missing)), nil
	case p.IsControl():
		return w.awaitFreely(ctx, w.untilLastStep(w.Profile().silence(p), service.Promptly/2)), nil
	}
	return w.awaitFreely(ctx, tracker.End{AtLeast: w.Profile().silence(p)}), nil
}

// untilLastStep waits for some time. A server that works after its answer must also have sent nothing for a while. For
// example, a consumer acknowledges first, and usually commits 5 ms later. Just after its start it needs 80 ms, and its
// row would then count for the next operation.
func (w freeJobs) untilLastStep(atLeast, quiet time.Duration) tracker.End {
	end := tracker.End{AtLeast: atLeast}
	if f := w.Profile(); f.Measured.LateSteps && f.Lag() == 0 {
		end.Changed, end.Quiet, end.AtMost = w.hasSent(), quiet, Tick
	}
	return end
}

// untilEnough is the wait of an operation whose caller knows what must come.
func (w freeJobs) untilEnough(p Purpose, missing func() bool) tracker.End {
	f := w.Profile()
	end := tracker.End{Missing: missing, Within: f.silence(p)}
	if w.trials.Confirming() {
		end.Within += service.Promptly
	}
	if p == Candidate {
		end.AtLeast = Moment
		end.Within = max(service.Promptly, f.Effects)
		if f.Measured.Lag > 0 || f.Companions { // a worker that polls may have been early by chance
			end.Within = max(end.Within, 2*Tick, 3*f.Measured.Lag)
		}
	}
	return end
}

func (w freeJobs) afterSetup(ctx context.Context, p Purpose) {
	w.awaitFreely(ctx, tracker.End{AtLeast: w.Profile().silence(p)})
}

func (w freeJobs) catchUp(ctx context.Context, sinceAnswer time.Duration) {
	w.awaitFreely(ctx, w.untilLastStep(w.Profile().silence(WarmUp)-sinceAnswer, service.Promptly))
}
