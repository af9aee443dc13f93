package run

import (
	"context"
	"fmt"

	"golang.org/x/time/rate"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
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

func (r *run) explainLogins(ctx context.Context) error {
	measure.ExplainLogins(ctx, r.ops)
	return nil
}
