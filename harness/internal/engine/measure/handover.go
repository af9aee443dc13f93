package measure

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// LearnHandover adds a control with what a request leaves for paused jobs. In a store that shows only net changes, no
// other control tells a queue from what its jobs write.
func LearnHandover(ctx context.Context, r operation.Runner, o operation.Operation) error {
	if !r.Observer().Active() || !r.Traits().JobsWait || len(r.Testbed().Target.Stores) == 0 {
		return nil
	}
	_, err := r.Run(ctx, operation.Operation{Purpose: operation.Trial, Prepare: o.Prepare, Send: func(ctx context.Context) (operation.Sent, error) {
		sent, err := o.Send(ctx)
		if sent.Executed {
			w := r.EndWindow(ctx)
			w.Kind = effect.Handover
			r.Observer().AddControl(w)
		}
		return sent, err
	}})
	return err
}
