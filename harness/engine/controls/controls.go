// Package controls sends requests without a race or a fault. Their changes show what is usual for a service.
package controls

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Learner sends controls, and adds their windows to the facts of an observer.
type Learner struct {
	// Thorough makes Learn watch the idle service, also if nothing so far suggests late work.
	Thorough bool
	// MayBeIdle gives a route that shows no change the longest wait.
	MayBeIdle bool
	// MayDecide says that doubled work ends the test, so that nothing will be compared with controls that prove it.
	MayDecide bool
	// HasTimers says that a timer may copy a number of the request, so Experiment must show which numbers can vary.
	HasTimers bool

	ops      operation.Runner
	observer *observe.Observer
	bed      *testbed.Testbed

	sent        []effect.Kind   // all controls so far
	logs        map[string]bool // by table, for the files that have grown: whether it is a log of requests
	workFiles   []string        // those that each fresh control has made longer, and no repetition
	accepted    bool            // an answer has said that its work comes later
	silent      bool            // the idle service has sent nothing to its stores
	requiresKey bool            // a control without one was refused
	overlapping bool            // see Mirror
	confirmed   bool            // see Decides
	hasty       bool            // the first controls are under way, which wait for no late work
	orphaned    bool            // see noteFailedJob
	watches     int             // see WatchTick
	timers      measure.OwnTimers
}

// New returns a learner for a runner that observes its testbed.
func New(ops operation.Runner) *Learner {
	return &Learner{ops: ops, observer: ops.Observer(), bed: ops.Testbed(), logs: map[string]bool{}}
}

// Request is the request of a control, with its setup done.
type Request struct {
	Key  string
	Path string
	Body string
	Send func(context.Context) (status int, answer []byte, err error)

	OtherRoutes bool    // see operation.Sent
	headers     *string // of the last answer; nil if Send does not tell
}

// Prepare makes the n-th request of the controls, under a new key. Its kind is Fresh, Refusal, Keyless or Other.
// It runs while its operation begins.
type Prepare func(ctx context.Context, kind effect.Kind, n int) (Request, error)

// The sequences of controls. A repetition belongs to the fresh request before it.
var (
	short   = []effect.Kind{effect.Fresh, effect.Repetition, effect.Fresh} // if each one takes the time of a queue
	quick   = []effect.Kind{effect.Fresh, effect.Repetition, effect.Repetition, effect.Fresh, effect.Fresh}
	careful = []effect.Kind{
		effect.Fresh, effect.Repetition, effect.Repetition, effect.Fresh, effect.Repetition, effect.Repetition, effect.Fresh,
	}
)

// OtherDeliveries is what a probe does not check if it sends only one of the deliveries of an operation.
func OtherDeliveries(t target.Target) string {
	return schedule.OtherDeliveries + ". They are sent by idemstorm test, and by explore --keys same --requests " + strings.Join(t.Deliveries(), ",")
}

// Learn runs the controls that classify the places of the service, and further ones twice each. If they show anything
// unusual, it finds out what changes without a request and what changes late, and runs them again with more time.
func (l *Learner) Learn(ctx context.Context, prepare Prepare, further ...effect.Kind) {
	if !l.observer.Active() {
		return
	}
	defer l.noteCalls()
	defer measure.CheckQuotaInControls(l.ops)
	if l.bed.Target.Deliveries() != nil {
		l.observer.NotChecked(OtherDeliveries(l.bed.Target))
	}
	l.ops.Await(ctx, wait.Queues())
	first := quick
	if l.ops.Traits().Lags {
		first = short
	}
	further = slices.Concat(further, further)
	l.hasty = true
	sent := l.send(ctx, prepare, slices.Concat(further, first), operation.Control)
	l.hasty = false
	if !sent {
		return
	}
	hasty := len(l.observer.Facts().Controls)
	late := measure.FindLateWork(ctx, l.ops, measure.Suspicion{
		Promised:  l.accepted,
		Thorough:  l.Thorough,
		Orphaned:  l.orphaned,
		MayBeIdle: l.MayBeIdle,
		Fresh:     func() operation.Operation { return Fresh(prepare, len(l.sent)) },
	})
	if !late.Watched {
		return
	}
	l.ops.Adopt(late.Timing)
	l.ops.Expect(late.Waits)
	l.silent = late.Silent
	l.restPrepared(ctx, prepare)
	m := l.observer.Model()
	if !late.Found && !m.NeedsNoWork() && !m.NeedsVaried() { // then more time cannot explain doubled work
		l.confirmDoubled(ctx, prepare)
	}
	if l.confirmed || !late.Found && !m.NeedsCare() {
		return
	}
	l.discard(hasty)
	l.observer.Update(func(f *effect.Facts) { f.Declared.Deferred = f.Declared.Deferred || late.Found })
	l.send(ctx, prepare, slices.Concat(further, careful), operation.CarefulControl)
	l.confirmDoubled(ctx, prepare)
}

// Relearn replaces the controls so far, after the service has been changed.
func (l *Learner) Relearn(ctx context.Context, prepare Prepare) {
	l.discard(len(l.observer.Facts().Controls))
	l.Learn(ctx, prepare)
}

// discard lets the first controls count only as warm-ups.
func (l *Learner) discard(first int) {
	l.observer.Update(func(f *effect.Facts) {
		f.Controls = slices.Clone(f.Controls) // other stages may have them too
		for i := range min(first, len(f.Controls)) {
			f.Controls[i].Kind = effect.WarmUp
		}
	})
}

// restPrepared shows what a timer does for an operation that has had its setup, and no request.
func (l *Learner) restPrepared(ctx context.Context, prepare Prepare) {
	if len(l.bed.Target.Setup) == 0 || !l.observer.Model().NeedsPrepared() {
		return
	}
	if l.ops.Begin(ctx, operation.WarmUp, Fresh(prepare, len(l.sent)).Prepare) == nil { // the next control says why not
		l.observer.AddControl(measure.Rest(ctx, l.ops, effect.Prepared, operation.Result{}))
	}
}

// noteCalls tells the target which calls a fresh request makes. Those of the start or of a log-in do not count.
func (l *Learner) noteCalls() {
	var executions [][]string
	for _, w := range l.observer.Facts().Controls {
		var calls []string
		for _, c := range w.Changes {
			if w.Kind == effect.Fresh && c.Store == effect.Calls {
				calls = append(calls, c.Table)
			}
		}
		executions = append(executions, calls)
	}
	l.bed.Target.NoteCalls(executions)
	if drafts, payments := target.Drafts(l.bed.Target, slices.Concat(executions...)); len(drafts) > 0 {
		l.observer.Update(func(f *effect.Facts) {
			f.Declared.Drafts = schedule.AddNew(f.Declared.Drafts, drafts...)
			f.Declared.OnceCalls = schedule.AddNew(f.Declared.OnceCalls, payments...)
		})
	}
}

// Extend runs more controls after a difference, so that whatever recurs by count or by time shows in them too: as many
// requests as the service has had, within bounds, and a rest as long as the trial with the difference.
func (l *Learner) Extend(ctx context.Context, prepare Prepare, requests int, trial operation.Result) {
	const fewest, most, ofQueue = 32, 130, 2
	defer measure.CheckQuotaInControls(l.ops)
	requests = min(max(requests, fewest), most)
	if !l.ops.Traits().ShowsCounts() {
		requests = ofQueue
	}
	_, l.silent = measure.Idle(ctx, l.ops, trial)
	fresh, began := slices.Repeat([]effect.Kind{effect.Fresh}, requests), time.Now()
	if !l.send(ctx, prepare, fresh[:ofQueue], operation.Control) {
		return
	}
	if slowQueue := l.observer.Facts().Declared.Deferred && time.Since(began) > ofQueue*time.Second; !slowQueue {
		l.send(ctx, prepare, fresh[ofQueue:], operation.Control)
	}
}

// Mirror sends the controls of another testbed, so that this one comes to the same state and knows the same. It returns
// their windows, unless they overlap.
func (l *Learner) Mirror(ctx context.Context, prepare Prepare, of *Learner) (controls []effect.Window) {
	l.overlapping = of.ops.Traits().Lags
	l.send(ctx, prepare, of.sent, operation.Control)
	if !l.overlapping {
		controls = l.observer.Facts().Controls
	}
	l.ops.Adopt(of.ops.Traits().Timing)
	l.observer.Update(func(f *effect.Facts) { f.Controls = slices.Clone(of.observer.Facts().Controls) })
	return controls
}
