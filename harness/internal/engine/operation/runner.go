package operation

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/observe"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// Runner owns the operations of one testbed while a probe has it. Several goroutines may send warm-ups unless it is
// Exclusive. They may end and confirm trials only if, besides, no changes are captured.
type Runner struct {
	// Contract says how long the service may take to recover.
	Contract contract.Contract
	// Plain returns the usual request without a race or a fault. Verify and Confirm need it.
	Plain func() Operation
	// Killed is told of each server, from 1, that was killed for a restart. It may be nil.
	Killed func(server int)
	// Revive starts the processes again that have exited by themselves. It may be nil.
	Revive func(context.Context) error

	bed      *testbed.Testbed
	observer *observe.Observer // nil before Observe
	stage    *explore.Stage    // nil unless a probe holds the steps
	rows     *Rows             // nil until a probe asks for them
	jobs     Jobs

	timing
	speed
	progress
	resetting
	pinning
	confirmation
	recovery
	limiting
}

// progress is how far the latest operation has come.
type progress struct {
	mu         sync.Mutex // guards the following
	phase      phase
	opened     time.Time // its window
	answered   time.Time // its last attempt; zero if no Client has sent it
	contiguous bool      // the open window began when a control ended
}

type phase int

const (
	unused     phase = iota // no operation has begun, but an earlier probe may have left jobs
	underWay                // nobody has waited for its work
	seenEnough              // its caller has seen enough, but more work may follow
	finished
)

// New returns the runner for a testbed. The caller must Close it after Observe or Pin.
func New(bed *testbed.Testbed) *Runner {
	return &Runner{bed: bed, Contract: bed.Target.StatedContract(), speed: speed{taken: testbed.Preloads(bed).Mark()}}
}

// Testbed is where the operations run.
func (r *Runner) Testbed() *testbed.Testbed { return r.bed }

// Observe begins to capture the stores, except those that the caller names. It replaces an earlier capture.
func (r *Runner) Observe(ctx context.Context, started time.Time, without ...*store.Named) *observe.Observer {
	r.observer.Close()
	r.observer = observe.Open(ctx, r.bed, started, without...)
	r.note(func(p *progress) { p.contiguous = false })
	r.declareReset()
	r.observer.Update(func(f *effect.Facts) {
		f.Declared.Deferred = r.AwaitsEffects()
		f.Declared.Workers = f.Declared.Workers || r.holdsJobs()
	})
	return r.observer
}

// Observer has the facts about the changes; nil before Observe.
func (r *Runner) Observer() *observe.Observer { return r.observer }

// Close ends the capture, and leaves the data as they are. r may be nil.
func (r *Runner) Close(ctx context.Context) error {
	if r == nil {
		return nil
	}
	r.observer.Close()
	return r.Unpin(ctx)
}

// Exclusive reports whether an operation must end before the next one begins. Otherwise the next one would take its
// changes back, or do its jobs.
func (r *Runner) Exclusive() bool { return r.way().Rewinds || r.pin != nil || r.holdsJobs() }

// MayRepeat reports whether a kind of call under once is no execution: a mail that may be repeated, or a draft.
func (r *Runner) MayRepeat(call string) bool {
	return r.bed.Target.Mail.MayRepeat(call) || r.observer != nil && slices.Contains(r.observer.Facts().Declared.Drafts, call)
}

// Slow reports whether operations wait for jobs, or for starts of processes.
func (r *Runner) Slow() bool {
	return r.way().Restarts || r.waits.Allowance > 0 || r.HasBackgroundWork()
}

func (p *progress) note(change func(*progress)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(p)
}

func (p *progress) enter(next phase) { p.note(func(p *progress) { p.phase = next }) }

// state returns the phase, and for how long the last answer is known to have been there.
func (p *progress) state() (_ phase, sinceAnswer time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.answered.IsZero() {
		return p.phase, 0
	}
	return p.phase, time.Since(p.answered)
}
