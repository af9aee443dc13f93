package run

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/time/rate"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// setUp sends the setup requests for all keys of the plan. What they save is part of the plan.
func (r *run) setUp(ctx context.Context) error {
	if len(r.Target.Setup) == 0 {
		return nil
	}
	senders, err := workload.KeysWithUser(r.input)
	if err != nil {
		return err
	}
	var limit *rate.Limiter
	if r.Limits.Rate > 0 {
		limit = rate.NewLimiter(rate.Limit(r.Limits.Rate), 1)
	}
	if r.Limits.Total > 0 {
		users, forKeys := map[int64]bool{}, 0
		for _, sender := range senders {
			forKeys += len(r.Target.StepsOf(sender, target.SetupForKey))
			users[sender.User] = true
		}
		wanted := int64(len(r.Target.Steps(target.SetupForRun)) + len(users)*len(r.Target.Steps(target.SetupForUser)) + forKeys)
		if wanted >= r.Limits.Total {
			return fmt.Errorf("%w: %s: setup: it takes %d requests for %d keys, and --max-total allows %d in all; raise --max-total, or save what you can for: user",
				service.ErrTargetFile, r.Target.File(), wanted, len(senders), r.Limits.Total)
		}
		r.Limits.Total -= wanted
	}
	r.Progress.Phase("setup", int64(len(senders)))
	defer r.Progress.Done()
	if err := r.bed.SetUp(ctx, senders, limit, func() { r.Progress.Add(1) }); err != nil {
		return service.SetupError(err)
	}
	r.input.Saved = target.Saved{}
	for _, sender := range senders {
		r.input.Saved[sender] = r.bed.Saved(sender)
	}
	return nil
}

// explainLogins follows traffic during which a user has logged in again. One more log-in shows which tables that has
// changed. Those in which no control has worked are not compared.
func (r *run) explainLogins(ctx context.Context) error {
	if !r.bed.Logins.Renewed() || !r.observer.Active() {
		return nil
	}
	traffic := r.ops.EndWindow(ctx)
	r.bed.Logins.RenewAll(ctx)
	logins := r.ops.EndWindow(ctx)
	r.ops.Reopen(ctx, traffic)
	var worked []string
	for _, controls := range r.freshControls() {
		for _, c := range slices.Concat(controls...) {
			worked = append(worked, c.TableName())
		}
	}
	r.observer.Update(func(f *effect.Facts) {
		for _, c := range logins.Changes {
			if !slices.Contains(worked, c.TableName()) {
				f.Declared.NotCompared = schedule.AddNew(slices.Clip(f.Declared.NotCompared), c.TableName())
			}
		}
	})
	return nil
}
