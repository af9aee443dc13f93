package operation

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file notices that operations under new keys still succeed, but have filled a quota.

func (r *Runner) usual() *duty.Usual {
	if r.HasBackgroundWork() || r.WorksLate() {
		return r.waits.Usual
	}
	return r.waits.Usual.WithoutJobs()
}

func (r *Runner) watchesQuota() bool {
	w := r.waits
	return r.usual() != nil && w.Limits != nil && w.Limits.Spent != nil && !r.way().Rewinds && r.observer.Active()
}

// spent takes the changes of two usual requests that have succeeded without a race or a fault. See duty.Usual.Spent.
func (r *Runner) spent(one, other []effect.Change) string {
	return r.usual().Spent(r.MayBeWork(one), r.MayBeWork(other))
}

func (r *Runner) noteSpent(place string) {
	if place != "" {
		r.waits.Limits.Spent("After some operations, new ones no longer change " + place + ".")
	}
}

// MayBeWork returns a copy of some changes, without those that are known to be none.
func (r *Runner) MayBeWork(changes []effect.Change) []effect.Change {
	return slices.DeleteFunc(r.observer.WithoutJobRecords(r.observer.WithoutSessions(changes)), func(c effect.Change) bool {
		return c.Store == effect.Unnamed || effect.Place{Table: c.TableName()}.In(r.bed.Target.NotCompared)
	})
}

// CheckQuotaInControls looks at the last two fresh controls, unless their choices vary.
func (r *Runner) CheckQuotaInControls() {
	if !r.watchesQuota() || target.UsesChoices(r.bed.Target) {
		return
	}
	var one, other []effect.Change
	for _, w := range r.observer.Facts().Controls {
		if w.Kind == effect.Fresh {
			one, other = other, w.Changes
		}
	}
	r.noteSpent(r.spent(one, other))
}

// CheckQuota sends an operation, and so closes the open window. A second one must confirm a full quota. One that fails
// shows nothing. Both must be Alike, since another choice may rightly do other work; see target.Values.
func (r *Runner) CheckQuota(ctx context.Context, o, second Operation) {
	r.CheckQuotaBy(func() []effect.Change {
		var sent Sent
		ended, err := r.Run(ctx, Operation{Purpose: CarefulControl, Prepare: o.Prepare, Send: func(ctx context.Context) (_ Sent, err error) {
			sent, err = o.Send(ctx)
			return sent, err
		}})
		o = second
		if err != nil || !sent.Executed {
			return nil
		}
		return ended.Window.Changes
	})
}

// CheckQuotaBy is CheckQuota with a function that returns the changes of one more success.
func (r *Runner) CheckQuotaBy(execute func() []effect.Change) {
	if !r.watchesQuota() {
		return
	}
	one := execute()
	if r.spent(one, one) != "" {
		r.noteSpent(r.spent(one, execute()))
	}
}
