package crashes

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/store"
)

// hasTablesIn reports whether the service keeps its tables in a store of the testbed that a driver has started.
func (x *crashRun) hasTablesIn(d store.Driver) bool {
	to := x.Bed.SQLStore()
	return to != nil && to.Driver.Name == d.Name && x.Bed.Target.UsesSQL() && !x.Bed.Target.Running()
}

// killStore is the fault that kills the server of a Killable driver.
func (x *crashRun) killStore(d store.Driver) explore.Fault {
	var killed store.Killer
	return explore.Fault{
		Name: "kill-" + d.Name, Story: d.Title + " is killed before it has received the statement",
		Strike: func(ctx context.Context) error {
			to, err := x.Bed.StoreOf(ctx, d)
			if killed = store.As[store.Killer](to); err != nil {
				return err
			}
			return killed.Kill()
		},
		Heal: func(ctx context.Context) error {
			if killed == nil { // it has not started
				return nil
			}
			x.Observer.NoteDatabaseCrash()
			x.Stage.DropConnection(ctx)
			if err := errors.Join(x.Judge.Close(ctx), killed.Restart(ctx)); err != nil {
				return err
			}
			return x.Keeper.HealAll(ctx)
		},
	}
}
