package operation

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/cost"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// Begin starts an operation, and opens its window. See Operation.Prepare for prepare, whose changes stay outside.
func (r *Runner) Begin(ctx context.Context, p Purpose, prepare func(context.Context) error) error {
	if err := r.setSpeed(p); err != nil {
		return err
	}
	if prepare != nil {
		if err := r.prepare(ctx, p, prepare); err != nil {
			return err
		}
	}
	if r.stage != nil && (p == Trial || p == Together || r.holdsJobs()) {
		r.stage.BeginWork(ctx)
	}
	if p != WarmUp {
		r.openWindow(ctx, p)
	}
	return nil
}

func (r *Runner) prepare(ctx context.Context, p Purpose, prepare func(context.Context) error) error {
	if p == WarmUp {
		return r.next(ctx, prepare)
	}
	if p != Reference && p != Candidate { // they follow a refusal at once, which leaves no work
		if err := r.Settle(ctx); err != nil {
			return err
		}
	}
	if p == Trial && r.restartEach {
		r.restartNext = true
	}
	if err := r.next(ctx, prepare); err != nil {
		return err
	}
	return r.awaitSetup(ctx, p)
}

// next gives the next operation its data and its key.
func (r *Runner) next(ctx context.Context, prepare func(context.Context) error) error {
	if err := r.renewIfAlone(ctx); err != nil {
		return err
	}
	if err := r.reset(ctx); err != nil {
		return err
	}
	cost.Add(ctx, cost.Cost{Operations: 1})
	prepare = r.notingLimit(prepare)
	r.note(func(p *progress) {
		p.phase = underWay
		p.answered = time.Time{}
	})
	if r.stage != nil && r.sendsSetup() { // the window of a crash point may be open
		return r.observer.Without(ctx, func() error { return prepare(ctx) })
	}
	return prepare(ctx)
}

// sendsSetup reports whether each operation has setup requests of its own.
func (r *Runner) sendsSetup() bool { return len(r.bed.Target.Setup) > 0 && r.pin == nil }

// SetupHidesWork reports whether a warm-up would take changes out of an open window. All that arrives during its setup
// is dropped, also a late write of the trial.
func (r *Runner) SetupHidesWork() bool { return r.sendsSetup() && r.observer.Active() }

// awaitSetup waits for the work that setup requests leave.
func (r *Runner) awaitSetup(ctx context.Context, p Purpose) error {
	if !r.sendsSetup() {
		return nil
	}
	r.note(func(p *progress) { p.contiguous = false })
	if r.holdsJobs() && p == Trial {
		if r.jobs.setupWorks {
			r.runJobs(ctx, explore.Wait{})
		}
		return ctx.Err()
	}
	r.awaitFreely(ctx, tracker.End{AtLeast: r.silence(p)})
	return ctx.Err()
}

// openWindow drops the changes so far. No change is dropped between two controls: it shows that work comes late.
func (r *Runner) openWindow(ctx context.Context, purpose Purpose) {
	contiguous := false
	r.note(func(p *progress) {
		contiguous = p.contiguous && purpose.isControl()
		p.contiguous = false
		p.opened = time.Now()
	})
	if !contiguous && r.observer.Active() {
		r.observer.Begin(ctx)
	}
}

// Suspended is an operation that waits for its claim to expire, while others run.
type Suspended struct{ changes []effect.Change }

// MaySuspend reports whether nothing can work on an operation while it is suspended.
func (r *Runner) MaySuspend() bool { return !r.Exclusive() && !r.HasBackgroundWork() && !r.WorksLate() }

// Suspend sets the open operation aside.
func (r *Runner) Suspend(ctx context.Context) Suspended {
	return Suspended{r.take(ctx, effect.Tested).Changes}
}

// Resume opens the window of a suspended operation again.
func (r *Runner) Resume(ctx context.Context, s Suspended) {
	r.note(func(p *progress) {
		p.contiguous = false
		p.opened = time.Now()
	})
	r.observer.Reopen(ctx, s.changes)
}
