package measure

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file notices that operations under new keys still succeed, but have filled a quota.

func usual(r operation.Runner) *duty.Usual {
	if r.Traits().HasBackgroundWork || r.Traits().WorksLate {
		return r.Waits().Usual
	}
	return r.Waits().Usual.WithoutJobs()
}

func watchesQuota(r operation.Runner) bool {
	w := r.Waits()
	return usual(r) != nil && w.Limits != nil && w.Limits.Spent != nil && r.Traits().Accumulates && r.Observer().Active()
}

// spent takes the changes of two usual requests that have succeeded without a race or a fault. See duty.Usual.Spent.
func spent(r operation.Runner, one, other []effect.Change) string {
	return usual(r).Spent(MayBeWork(r, one), MayBeWork(r, other))
}

func noteSpent(r operation.Runner, place string) {
	if place != "" {
		r.Waits().Limits.Spent("After some operations, new ones no longer change " + place + ".")
	}
}

// MayBeWork returns a copy of some changes, without those that are known to be none.
func MayBeWork(r operation.Runner, changes []effect.Change) []effect.Change {
	return slices.DeleteFunc(r.Observer().WithoutJobRecords(r.Observer().WithoutSessions(changes)), func(c effect.Change) bool {
		return c.Store == effect.Unnamed || effect.Place{Table: c.TableName()}.In(r.Testbed().Target.NotCompared)
	})
}

// CheckQuotaInControls looks at the last two fresh controls, unless their choices vary.
func CheckQuotaInControls(r operation.Runner) {
	if !watchesQuota(r) || target.UsesChoices(r.Testbed().Target) {
		return
	}
	var one, other []effect.Change
	for _, w := range r.Observer().Facts().Controls {
		if w.Kind == effect.Fresh {
			one, other = other, w.Changes
		}
	}
	noteSpent(r, spent(r, one, other))
}

// CheckQuota sends an operation, and so closes the open window. A second one must confirm a full quota. One that fails
// shows nothing. Both must be Alike, since another choice may rightly do other work; see target.Values.
func CheckQuota(ctx context.Context, r operation.Runner, o, second operation.Operation) {
	CheckQuotaBy(r, func() []effect.Change {
		ended, err := r.Run(ctx, o.As(operation.CarefulControl))
		o = second
		if err != nil || !ended.Executed {
			return nil
		}
		return ended.Window.Changes
	})
}

// CheckQuotaBy is CheckQuota with a function that returns the changes of one more success.
func CheckQuotaBy(r operation.Runner, execute func() []effect.Change) {
	if !watchesQuota(r) {
		return
	}
	one := execute()
	if spent(r, one, one) != "" {
		noteSpent(r, spent(r, one, execute()))
	}
}
