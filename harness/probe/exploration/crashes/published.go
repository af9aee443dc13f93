package crashes

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
)

// notingMessages lets a repair first keep what its fault has left, if a message is part of that. The retry would hide
// that the work of the message was undone. Where jobs do the work, it is right that it follows its message.
func (x *crashRun) notingMessages(heal func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		worksAtOnce := !x.Ops.Traits().HasBackgroundWork
		if w := x.Window; w != nil && worksAtOnce && len(store.Having[store.Broker](x.Bed.Attached())) > 0 {
			changes := x.Ops.Changes(ctx).Changes
			if slices.ContainsFunc(changes, func(c effect.Change) bool { return effect.Place{Table: c.Table}.Destination() != "" }) {
				w.AtFault = slices.Clone(changes)
			}
		}
		return heal(ctx)
	}
}
