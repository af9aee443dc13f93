package measure

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// LearnHandover adds a control with what a request leaves for paused jobs. In a store that shows only net changes, no
// other control tells a queue from what its jobs write. A second control shows which of its values the jobs replace.
func LearnHandover(ctx context.Context, r operation.Runner, o operation.Operation) error {
	if !r.Observer().Active() || !r.Traits().JobsWait || len(r.Testbed().Target.Stores) == 0 {
		return nil
	}
	ended, err := r.Run(ctx, operation.Operation{Purpose: operation.Trial, Prepare: o.Prepare, Send: func(ctx context.Context) (operation.Sent, error) {
		sent, err := o.Send(ctx)
		if sent.Executed {
			w := r.EndWindow(ctx)
			w.Kind = effect.Handover
			r.Observer().AddControl(w)
		}
		return sent, err
	}})
	updates := slices.DeleteFunc(slices.Clone(ended.Window.Changes), func(c effect.Change) bool { return c.Old == nil || c.New == nil })
	if err == nil && ended.Executed && len(updates) > 0 {
		r.Observer().AddControl(effect.Window{Kind: effect.Handover, Changes: updates, End: ended.Window.End})
	}
	return err
}
