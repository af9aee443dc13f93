package operation

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/base/cost"
	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/target"
)

func (r *runner) Begin(ctx context.Context, p Purpose, prepare func(context.Context) error) error {
	if err := r.setSpeed(p); err != nil {
		return err
	}
	if prepare != nil {
		if err := r.prepare(ctx, p, prepare); err != nil {
			return err
		}
	}
	r.jobs.Pause(ctx, p)
	if p != WarmUp {
		r.window.open(ctx, p)
	}
	return nil
}

func (r *runner) setSpeed(p Purpose) error {
	asleep, err := r.speed.Set(p, r.findings.Replay() != confirm.NoReplay)
	if len(r.speed.Sleeps) > 0 {
		r.jobs.ExpectSleeps(asleep)
	}
	return errors.Join(err, r.speed.HoldSchedules(p, r.work.Crashing))
}

// prepare keeps the work of earlier operations and of setup requests out of the next window.
func (r *runner) prepare(ctx context.Context, p Purpose, prepare func(context.Context) error) error {
	if p == WarmUp {
		return r.next(ctx, prepare)
	}
	if p != Reference && p != Candidate { // they follow a refusal at once, which leaves no work
		if err := r.Await(ctx, wait.Settled()); err != nil {
			return err
		}
	}
	if p == Trial && r.findings.Replay() != confirm.NoReplay {
		if err := r.verifier.control(ctx); err != nil {
			return err
		}
	}
	err := r.next(ctx, prepare)
	if err != nil || !r.sendsSetup() {
		return err
	}
	return r.Await(ctx, wait.Setup(p))
}

// next gives the next operation its data and its key.
func (r *runner) next(ctx context.Context, prepare func(context.Context) error) error {
	if err := r.renewIfAlone(ctx); err != nil {
		return err
	}
	if err := r.data.Strategy().Next(ctx); err != nil {
		return err
	}
	cost.Add(ctx, cost.Cost{Operations: 1})
	prepare = r.rateLimit.WatchSetup(prepare)
	r.work.NoteBegin()
	if r.sendsSetup() && r.work.Profile().StepsHeld { // the window of a crash point may be open
		return r.window.Without(ctx, func() error { return prepare(ctx) })
	}
	return prepare(ctx)
}

// renewIfAlone restarts servers that are near their rate limit, unless a probe may still retry an earlier operation.
func (r *runner) renewIfAlone(ctx context.Context) error {
	if !r.work.Unused() && !r.data.Way().Rewinds {
		return r.Limited()
	}
	_, err := r.rateLimit.Renew(ctx)
	return err
}

// sendsSetup reports whether each operation has setup requests of its own.
func (r *runner) sendsSetup() bool {
	return (len(r.bed.Target.Setup) > 0 || target.ReloginOf(r.bed.Target).HasExpired()) && !r.data.Pins.Pinned()
}
