package run

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// A fault may leave a key claimed for half a minute or more. A run sets the times of such claims back instead of waiting.
// That may pass a run, but never fail it.

// claimAgeing is loadgen.Settle.Age; nil if the run has to wait. A stated lifetime is a promise that real time checks.
func (r *run) claimAgeing() func(ctx context.Context, keys, open []string, by, total time.Duration) {
	isOwn := r.lender != nil && !r.shared && r.Share == nil && r.Send == nil
	if !isOwn || r.waitsForClaims || !r.contract.Meanings.ClaimsMayExpire || len(r.Scenario.Faults) == 0 || !r.observer.MayBackdate() {
		return nil
	}
	return func(ctx context.Context, keys, open []string, by, total time.Duration) {
		if r.observer.AgeClaims(ctx, by, total, keys...) {
			r.aged = schedule.AddNew(r.aged, open...) // a key with a success has no request that ageing could overtake
		}
	}
}

// mayBeOfAgeing reports whether a verdict needs a run that waits. A violation of another key stands, and so does a key
// that has stayed blocked for the real time too.
func (r *run) mayBeOfAgeing(v verdict.Verdict) bool {
	if r == nil || len(r.aged) == 0 {
		return false
	}
	isOfOther := func(one verdict.Violation) bool {
		return one.Repeated || one.Key != "" && !slices.Contains(r.aged, one.Key)
	}
	doubted := false
	for _, f := range v.Findings {
		doubted = doubted || f.Status == result.Inconclusive && f.Invariant == "at-most-once" && r.observer.Model().CompareRun().MayRekey
		if f.Status != result.Violated || f.Invariant == "recovers" {
			continue
		}
		if f.Fails() && slices.ContainsFunc(f.Violations, isOfOther) {
			return false
		}
		doubted = doubted || !slices.ContainsFunc(f.Violations, isOfOther)
	}
	return doubted
}
