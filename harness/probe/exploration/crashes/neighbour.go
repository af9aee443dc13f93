package crashes

import (
	"cmp"
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// A consumer that takes several messages at once may settle one of them together with another that is still at work.

// BesideMessage names the fault that shows that.
const BesideMessage = "cut-beside-message"

// takenWithin is how long a consumer gets for a second message, beyond its usual time. It may take only one at a time.
const takenWithin = 2 * time.Second

// takesNeighbours reports whether another message can be delivered during a crash point.
func (x *crashRun) takesNeighbours() bool {
	return x.Bed.Target.Consumes() && !x.Ops.Traits().Exclusive
}

// besideMessage holds the first step of a message until its process has settled a later one, and then fails that step.
func (x *crashRun) besideMessage(ctx context.Context) explore.Fault {
	settled := make(chan error, 1)
	return explore.AtFirstWork(explore.Fault{
		Name: BesideMessage, Story: "a later message reaches the same consumer, and then the connection breaks",
		Action: wire.Action{Verb: wire.CutBefore},
		Freeze: func() error {
			x.Gated[1].SetOwner(explore.Unowned)
			waiting, done := context.WithTimeout(ctx, takenWithin+3*x.Known.Snapshot().Serving.RequestTook)
			go func() { // Heal waits for it
				defer done()
				settled <- x.Keeper.Warm(ctx, rig.WarmUpOf(1, 1))
			}()
			<-waiting.Done()
			return nil
		},
		Heal: func(ctx context.Context) error {
			err, owner := <-settled, 0
			if x.Opts.OneProcess {
				owner = explore.Shared
			}
			x.Gated[1].SetOwner(owner)
			return cmp.Or(err, x.warmPool(ctx))
		},
	})
}
