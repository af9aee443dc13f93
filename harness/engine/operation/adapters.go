package operation

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/engine/ratelimit"
	"github.com/idemstorm/idemstorm/harness/engine/reset"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Each part states what it needs as an interface. The types of this file implement those interfaces.

// forWait implements wait.Trials.
type forWait struct {
	*confirm.Findings
	*reset.Pins
}

// forReset implements reset.Operations.
type forReset struct{ *runner }

func (r forReset) FinishWork(ctx context.Context)     { r.work.Finish(ctx) }
func (r forReset) DiscardChanges(ctx context.Context) { r.window.Begin(ctx) }
func (r forReset) AwaitQueues(ctx context.Context)    { r.Await(ctx, wait.Queues()) }

func (r forReset) CaptureFromRest(ctx context.Context, without ...*store.Named) {
	if !r.window.Active() {
		r.Observe(ctx, time.Now(), without...)
	}
	r.Await(ctx, wait.NoLonger())
}

func (r forReset) CaptureError() error {
	if r.window.Active() {
		return nil
	}
	return errors.New(strings.Join(r.window.Facts().Missing, "; "))
}

// forRateLimit implements ratelimit.Servers.
type forRateLimit struct{ *runner }

func (r forRateLimit) Count() int                     { return len(r.bed.Replicas) }
func (r forRateLimit) Running(server int) bool        { return r.bed.Replicas[server-1].Running() }
func (r forRateLimit) Process(server int) any         { return r.bed.Replicas[server-1].Process() }
func (r forRateLimit) Served() *throttle.Counts       { return &r.bed.Attached().Served }
func (r forRateLimit) HasUnseenStore() bool           { return len(r.bed.Attached().Unordered()) > 0 }
func (r forRateLimit) FinishWork(ctx context.Context) { r.work.Finish(ctx) }

func (r forRateLimit) SentToStores(server int) int64 {
	return testbed.SentBy(r.bed, r.bed.Replicas[server-1])
}

func (r forRateLimit) Resets() ratelimit.Resets {
	return ratelimit.Resets{
		Chosen:   r.bed.Target.Renewal().Way(),
		InUse:    r.data.Way(),
		Choosing: r.data.Trying(),
		HasSetup: len(r.bed.Target.Setup) > 0,
	}
}

func (r forRateLimit) Restart(ctx context.Context, servers ...int) error {
	return r.window.CheckStart(ctx, func(ctx context.Context) error { return r.data.Restart(ctx, servers...) })
}

// forJobs implements jobs.Operations.
type forJobs struct{ *runner }

func (r forJobs) SendsSetup() bool { return r.sendsSetup() }
func (r forJobs) Pinned() bool     { return r.data.Pins.Pinned() }

func (r forJobs) Next(ctx context.Context, prepare func(context.Context) error) error {
	return r.next(ctx, prepare)
}

// forConfirm implements confirm.Trials.
type forConfirm struct {
	*runner
	*window
}

func (r forConfirm) Shortcuts() confirm.Shortcuts { return r.shortcuts() }

func (forConfirm) UseLaunchers(ctx context.Context, whole bool) { shortcut.In(ctx).Suspend(whole) }
func (forConfirm) KeepLaunchers(ctx context.Context)            { shortcut.In(ctx).CloseBook() }

func (r forConfirm) RetireTwins() {
	_ = r.keeper.Retire(r.twins()...) // one that lives on still counts among the shortcuts
}

// twins lists the numbers of those that run.
func (r *runner) twins() (numbers []int) {
	for i, p := range r.bed.Companions {
		if target.IsTwin(p) && (p.Running() || !p.HeldDown()) {
			numbers = append(numbers, -1-i)
		}
	}
	return numbers
}

func (r *runner) shortcuts() confirm.Shortcuts {
	way, servers := r.data.Way(), r.bed.Replicas
	s := confirm.Shortcuts{NoLauncher: testbed.SkipsLauncher(r.bed), Sleeps: r.speed.Sleeps}
	s.Rewound = way.Rewinds && !way.Restarts
	s.Reloaded = r.reloaded && !way.Restarts
	if len(r.twins()) > 0 {
		s.Twinned = target.Twinned(r.bed.Target)
	}
	s.DirectRetries = r.work.Crashing && len(servers) > 1 && target.SkipsLauncher(servers[len(servers)-1])
	return s
}
