package observe

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Leases lists those of the open window that EndLeases can end. It has none in a store that the test has not started.
func (o *Observer) Leases(ctx context.Context) []effect.Lease {
	if !o.MayBackdate() {
		return nil
	}
	return o.Model().Leases(o.window(ctx, effect.Tested))
}

// EndLeases sets the times of leases back, so that a job takes their work up again. The process that holds them must
// have been killed: otherwise two could do the work, which no real lease would have allowed.
func (o *Observer) EndLeases(ctx context.Context, leases []effect.Lease) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, lease := range leases {
		if !o.Active() {
			return
		}
		o.ended = append(o.ended, lease)
		if err := o.recorder.Backdate(ctx, lease); err != nil {
			o.NotChecked("what a job does when its lease in " + lease.Table + " ends, because the test could not end it: " + err.Error())
			return
		}
		o.NotChecked("how long a job waits for a lease or a pause in " + lease.Table + ". " +
			"The test killed its process, and set the times of its open rows back by an hour")
	}
}

// AgeClaims lets some more seconds pass for what the open window has written: its times go back, and its keys expire if
// they had no more than the total to live. A store that refuses keeps its claims, which the caller then waits for.
// It reports whether the window has any such time or key. With keys, only the rows that hold one of them age.
func (o *Observer) AgeClaims(ctx context.Context, by, total time.Duration, of ...string) (has bool) {
	w := o.window(ctx, effect.Tested)
	if len(of) > 0 {
		w.Changes = slices.DeleteFunc(slices.Clone(w.Changes), func(c effect.Change) bool { return !slices.ContainsFunc(of, c.Holds) })
	}
	claims := o.Model().Claims(w, by)
	o.Backdate(ctx, claims)
	return len(claims)+o.Expire(ctx, w.Changes, total) > 0
}

// Expire ends the keys that some changes have written, if they have no more than some time to live. It counts all that expire.
func (o *Observer) Expire(ctx context.Context, changes []effect.Change, within time.Duration) int {
	var keys []string
	for _, c := range changes {
		if c.Expires && c.New != nil {
			keys = schedule.AddNew(keys, c.Row)
		}
	}
	for _, s := range store.Having[store.Expirer](o.bed.Attached()) {
		for _, key := range keys {
			s.ExpireLocks(ctx, key, within, o.bed.Attached().Jobs.Owns)
		}
	}
	return len(keys)
}

// Deadline says when a key expires. It is zero if its store does not tell.
func (o *Observer) Deadline(ctx context.Context, key capture.Group) time.Time {
	if !o.Active() {
		return time.Time{}
	}
	values, _ := o.recorder.Sample(ctx, capture.Sample{Group: key, Column: effect.KeyExpiry}) // a table has no such column
	if at, isNumber := delta.Number(cmp.Or(values...)); isNumber {
		return time.UnixMilli(int64(at))
	}
	return time.Time{}
}

// Backdate sets the times of some rows back. A store that refuses keeps them.
func (o *Observer) Backdate(ctx context.Context, claims []effect.Lease) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, claim := range claims {
		if o.Active() && o.recorder.Backdate(ctx, claim) == nil {
			o.ended = append(o.ended, claim)
		}
	}
}

// MayBackdate reports whether the test has started all stores, and captures their changes.
func (o *Observer) MayBackdate() bool {
	return o.Active() && !o.bed.Target.Running() && !o.bed.Target.HasRunningStore()
}

// withoutBackdating takes out of changes what the test has set back. The caller holds mu.
func (o *Observer) withoutBackdating(changes []effect.Change) []effect.Change {
	if len(o.ended) == 0 {
		return changes
	}
	for i := range changes {
		for _, lease := range slices.Backward(o.ended) {
			changes[i] = lease.Undo(changes[i])
		}
	}
	return slices.DeleteFunc(changes, func(c effect.Change) bool { return c.Old != nil && bytes.Equal(c.Old, c.New) })
}

// Edit writes into a store. No window shows that, so it belongs between two operations.
func (o *Observer) Edit(ctx context.Context, e capture.Edit) error {
	if !o.Active() {
		return errors.New("the changes are not captured")
	}
	return o.Without(ctx, func() error { return o.recorder.Apply(ctx, e) })
}
