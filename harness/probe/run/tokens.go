package run

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// A token may expire just when a fault strikes its log-in. The requests then wait, and the fault meets none of them.

// mayBeOfExpiry reports whether a verdict needs a run that begins its faults with new tokens.
func (r *run) mayBeOfExpiry(v verdict.Verdict) bool {
	return r != nil && !r.renewsFirst && r.bed.Logins.WasAway() && v.Exit() == verdict.ExitInconclusive
}

// enterPhase is loadgen.Config.Enter.
type enterPhase = func(ctx context.Context, zero time.Time, phase string, at time.Duration) (leave func())

// renewingFirst logs in again when the lead-in has ended, if the run asks for that.
func (r *run) renewingFirst(enter enterPhase) enterPhase {
	phases := r.Scenario.Workload.Phases
	first := slices.IndexFunc(phases, func(ph workload.Phase) bool { return !ph.LeadIn })
	return func(ctx context.Context, zero time.Time, phase string, at time.Duration) func() {
		if r.renewsFirst && first > 0 && phase == phases[first].Name {
			r.bed.Logins.RenewAll(ctx)
		}
		return enter(ctx, zero, phase, at)
	}
}
