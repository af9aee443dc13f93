package run

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// mayWaitForLease reports whether faults have left the rows of jobs open, and nothing says when they are taken up again.
func (r *run) mayWaitForLease(traffic effect.Window) bool {
	return len(r.Scenario.Faults) > 0 && !service.StatesRecovery(r.Target) && !r.bed.FeedsItself() && r.observer.Model().HasOpenJobs(traffic)
}

// endLeases lets the leases of such rows pass, and reports whether there were any. Each process may hold one, so all
// are killed first. It leaves a service alone whose processes hold evidence.
func (r *run) endLeases(ctx context.Context, acked int) (ended bool, err error) {
	all := slices.Concat(r.bed.Replicas, r.bed.Companions)
	foreign := slices.ContainsFunc(all, func(p *target.Replica) bool { return !p.IsChild() })
	if len(r.Scenario.Faults) == 0 || !r.observer.Active() || foreign || r.Target.Evidence.HTTP.Path != "" || r.live.Before != nil {
		return false, nil
	}
	traffic := r.ops.Changes(ctx)
	if traffic.Done = acked; !r.mayWaitForLease(traffic) || len(r.observer.Leases(ctx)) == 0 {
		return false, nil
	}
	k := r.ops.Keeper()
	if err := k.Kill(k.All()...); err != nil {
		return false, err
	}
	r.observer.EndLeases(ctx, r.observer.Leases(ctx))
	return true, r.observer.CheckStart(ctx, func(ctx context.Context) error { return k.Start(ctx, k.All()...) })
}
