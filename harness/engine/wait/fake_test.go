package wait

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

const ms, never = time.Millisecond, time.Hour

// fake is a Service, its Window and its Trials. Its times count from the call of timed.
type fake struct {
	Service
	Window

	file       target.Target
	background Background
	queueEnds  time.Duration // never: the job stays in its queue
	writes     []time.Duration
	givenUp    time.Duration // when its worker has exited too often; 0 if it stays up
	confirming bool

	began time.Time
	read  int // writes that Busy has reported
}

// timed runs some waits under a fake clock, and returns how long they took.
func (f fake) timed(t *testing.T, waits func(context.Context, *Work)) (took time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		f.began = time.Now()
		waits(t.Context(), New(&f, &f, &f))
		took = time.Since(f.began)
	})
	return took
}

func (f *fake) Target() *target.Target { return &f.file }
func (f *fake) Background() Background { return f.background }
func (f *fake) Confirming() bool       { return f.confirming }
func (*fake) LeasesJobs() bool         { return true }
func (*fake) CalledCompanions() int    { return 0 }
func (*fake) HasConfirmedPlace() bool  { return false }
func (*fake) Pinned() bool             { return false }
func (*fake) Active() bool             { return true }
func (*fake) ReadsInFull() bool        { return false }
func (*fake) MarkStale()               {}

func (f *fake) Watch(ctx context.Context) (context.Context, func()) {
	if f.givenUp == 0 {
		return ctx, func() {}
	}
	return context.WithDeadline(ctx, f.began.Add(f.givenUp))
}

func (f *fake) Backlog(context.Context) int {
	if f.givenUp == 0 {
		return 0
	}
	return 1
}

func (f *fake) AwaitConsumers(ctx context.Context) (left int) {
	if f.queueEnds == never {
		return 1
	}
	_ = service.Pause(ctx, f.queueEnds-time.Since(f.began))
	return 0
}

func (f *fake) Changes(context.Context) (w effect.Window) {
	for _, at := range f.writes {
		if at <= time.Since(f.began) {
			w.Changes = append(w.Changes, effect.Change{Table: "orders"})
		}
	}
	return w
}

func (f *fake) Sent() int64 { return int64(len(f.Changes(context.Background()).Changes)) }

func (f *fake) Lacks(ctx context.Context, executions int) bool {
	return len(f.Changes(ctx).Changes) < executions
}

func (f *fake) HasNewJob(context.Context) bool { return false }

func (f *fake) Busy(ctx context.Context) bool {
	before := f.read
	f.read = len(f.Changes(ctx).Changes)
	return f.read > before
}

// fakeStage pauses one job, which needs some time.
type fakeStage struct {
	Stage
	queue     string
	needs     time.Duration
	meanwhile explore.Work
	resumed   bool
}

func (*fakeStage) FollowsWork() bool               { return true }
func (*fakeStage) OnlyConsumes() bool              { return false }
func (*fakeStage) ActingProcess() *explore.Process { return nil }
func (s *fakeStage) Jobs() []*explore.Job          { return []*explore.Job{{Works: true, Queue: s.queue}} }

func (s *fakeStage) ResumeJobs() bool {
	s.resumed = true
	return false
}

func (s *fakeStage) RunJobs(_ context.Context, wait explore.Wait) explore.Work {
	if !wait.Expected {
		return explore.WorkDone
	}
	runs := min(s.needs, wait.Within)
	time.Sleep(runs)
	s.needs -= runs
	if s.needs > 0 {
		return s.meanwhile
	}
	return explore.WorkDone
}
