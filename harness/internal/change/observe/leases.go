package observe

import (
	"bytes"
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
)

// Leases lists those of the open window that EndLeases can end. It has none in a store that the test has not started.
func (o *Observer) Leases(ctx context.Context) []effect.Lease {
	if t := o.bed.Target; !o.Active() || t.Running() || t.HasRunningStore() {
		return nil
	}
	return o.Model().Leases(o.Window(ctx, effect.Tested))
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

// withoutBackdating takes out of changes what EndLeases has written. The caller holds mu.
func (o *Observer) withoutBackdating(changes []effect.Change) []effect.Change {
	if len(o.ended) == 0 {
		return changes
	}
	for i := range changes {
		for _, lease := range o.ended {
			changes[i] = lease.Undo(changes[i])
		}
	}
	return slices.DeleteFunc(changes, func(c effect.Change) bool { return c.Old != nil && bytes.Equal(c.Old, c.New) })
}
