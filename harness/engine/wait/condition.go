package wait

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

// Condition is something that a probe waits for apart from the end of an operation, such as Queues().
type Condition struct{ await func(context.Context, *Work) }

// Await returns when a condition holds or has had its time. The only error is that of ctx.
func (w *Work) Await(ctx context.Context, c Condition) error {
	_, stop := w.service.Watch(ctx)
	defer stop()
	c.await(ctx, w)
	return ctx.Err()
}

// Queues waits only for the jobs and messages that the service has queued for itself.
func Queues() Condition {
	return Condition{func(ctx context.Context, w *Work) {
		w.awaitFreely(ctx, tracker.End{})
	}}
}

// While waits for the queues, and then for a limited time while some work is missing. missing may be nil.
func While(missing func() bool, within time.Duration) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		w.awaitFreely(ctx, tracker.End{Missing: missing, Within: within})
	}}
}

// Evidence waits until the evidence of the target file shows an execution, or should have. A log may be late.
func Evidence(missing func() bool) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		w.awaitFreely(ctx, tracker.End{Missing: missing, Within: max(service.ShownWithin, 2*w.Profile().Effects)})
	}}
}

// Setup waits for the work that the setup requests of an operation have left.
func Setup(p Purpose) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		w.window.MarkStale()
		w.jobs().afterSetup(ctx, p)
	}}
}

// Settled waits for the work of operations that nobody has ended, so that it cannot fall into a later window.
func Settled() Condition {
	return Condition{func(ctx context.Context, w *Work) {
		if at, _ := w.state(); at == underWay {
			w.Finish(ctx)
		}
	}}
}

// CallsSettled is Settled for a service that makes counted calls after its answers. A call without a key belongs to
// the operation at whose time it comes.
func CallsSettled() Condition {
	return Condition{func(ctx context.Context, w *Work) {
		if at, _ := w.state(); at != finished && w.Profile().callsLate() {
			w.Finish(ctx)
		}
	}}
}

// NoLonger takes the latest operation as finished, because the caller has watched its work to the end.
func NoLonger() Condition {
	return Condition{func(_ context.Context, w *Work) {
		w.enter(finished)
	}}
}

// LateChanges follows a window that differs from the controls. It waits while work is missing: for a moment, or with
// a queue for as long as its jobs may take after a fault.
func LateChanges(missing func(effect.Window) bool) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		within := service.Promptly
		if w.Profile().Lag() > 0 && !w.trials.HasConfirmedPlace() {
			within += w.Recovery()
		}
		err := service.Pause(ctx, service.SampleEvery) // a surplus may be late too
		if err == nil {
			end := tracker.End{Missing: func() bool { return missing(w.window.Changes(ctx)) }, Within: within}
			_, _ = end.Await(ctx)
		}
	}}
}

// longestRest bounds a rest that lasts as long as a trial did.
const longestRest = 20 * time.Second

// Rest lets jobs and timers run without a request, for at least a Tick.
func Rest(d time.Duration) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		w.resumeJobs()
		_ = service.Pause(ctx, min(max(d, Tick), longestRest))
	}}
}

// Blocked waits until the service has sent nothing for a second while it waited for a lock in the database. Silence
// alone may be a slow handler. The time counts only while counts returns true.
func Blocked(counts func() bool) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		hasSent := w.hasSent()
		goesOn := func() bool { return hasSent() || !counts() || !w.service.WaitsForLock(ctx) }
		_, _ = tracker.End{Quiet: time.Second, Changed: goesOn}.Await(ctx)
	}}
}

// Quiet waits, in the middle of load, until nothing has changed for some time.
func Quiet(d time.Duration) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		load{w}.awaitQuiet(ctx, tracker.End{Quiet: d, AtMost: effectsAtMost})
	}}
}

// Abandoned waits for requests whose clients have gone. request is the usual time of one request.
func Abandoned(request time.Duration) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		load{w}.awaitQuiet(ctx, tracker.End{Quiet: max(2*service.SampleEvery, request), AtMost: service.AskWithin})
	}}
}

// EvidenceOfLoad waits for as long as the evidence lacks executions, and shows more and more executions.
func EvidenceOfLoad(look func() (shown int, complete bool)) Condition {
	return Condition{func(ctx context.Context, w *Work) {
		const atMost = 30 * time.Second
		until, patience := time.Now().Add(atMost), max(service.ShownWithin, w.Profile().Effects)
		for before, changed := 0, time.Now(); ; {
			shown, complete := look()
			if shown != before {
				before, changed = shown, time.Now()
			}
			if complete || time.Since(changed) >= patience || time.Now().After(until) || service.Pause(ctx, service.Promptly) != nil {
				return
			}
		}
	}}
}

// AwaitEarlier waits for the work of another probe, which has left the testbed at some time. That work follows its
// answers by lag. The error is ErrQueued or nil.
func (w *Work) AwaitEarlier(ctx context.Context, lag time.Duration, left time.Time) error {
	lag = max(lag, w.Profile().silence(WarmUp))
	return w.awaitFreely(ctx, tracker.End{AtLeast: lag - time.Since(left)}).Unfinished
}
