package observe

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// KeepNetChanges removes the capture from the stores, so that it costs the service nothing. Each later window compares
// the stores in full, and shows net changes. The controls then count as net changes too, so call FindWitness first.
func (o *Observer) KeepNetChanges(ctx context.Context) {
	if !o.Active() || o.bed.Target.Running() {
		return
	}
	earlier := o.recorder
	o.net = true
	err := earlier.Remove(ctx)
	if o.Close(); err == nil {
		o.recorder, err = capture.Open(ctx, o.bed.Attached(), true)
	}
	if o.fail(err); o.Active() {
		o.recorder.ContinueCalls(earlier)
	}
	if slices.ContainsFunc(o.facts.Controls, func(w effect.Window) bool { return slices.ContainsFunc(w.Changes, leavesNoState) }) {
		o.NotChecked("messages and files, which a comparison of the stores does not show")
	}
	o.Update(func(f *effect.Facts) {
		f.Controls = slices.Clone(f.Controls)
		for i := range f.Controls {
			changes := slices.DeleteFunc(slices.Clone(f.Controls[i].Changes), leavesNoState)
			for n := range changes {
				changes[n].Tx = ""
			}
			f.Controls[i].Changes = changes
		}
	})
}

// ReadsInFull reports whether each window compares the whole stores.
func (o *Observer) ReadsInFull() bool { return o.net || o.bed.Target.Running() }

func leavesNoState(c effect.Change) bool {
	return c.Store == effect.Messages || c.Store == effect.Files
}
