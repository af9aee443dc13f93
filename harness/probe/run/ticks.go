package run

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// explainByTick finds out whether a timer has fired during the traffic.
func (r *run) explainByTick(ctx context.Context, traffic effect.Window) {
	if r.lender == nil {
		return
	}
	s := controls.Suspect{Window: traffic, Differences: (*effect.Model).SoFar, Within: r.lender.Known.TicksWithin()}
	if !r.controls.MayBeTick(s) {
		return
	}
	r.Progress.Phase("waiting for the timers of the service", 0)
	defer r.Progress.Done()
	err := r.controls.WatchTick(ctx, s, r.afterTraffic(false))
	if err != nil && ctx.Err() == nil {
		r.observer.Missing(err.Error())
	}
}
