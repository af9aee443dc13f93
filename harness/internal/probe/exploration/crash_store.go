package exploration

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// hasTablesIn reports whether the service keeps its tables in a store of the testbed that a driver has started.
func (x *crashRun) hasTablesIn(d store.Driver) bool {
	to := x.bed.SQLStore()
	return to != nil && to.Driver.Name == d.Name && x.bed.Target.UsesSQL() && !x.bed.Target.Running()
}

// killStore is the fault that kills the server of a Killable driver.
func (x *crashRun) killStore(d store.Driver) explore.Fault {
	var killed store.Killer
	return explore.Fault{
		Name: "kill-" + d.Name, Story: d.Title + " is killed before it has received the statement",
		Strike: func(ctx context.Context) error {
			to, err := x.bed.StoreOf(ctx, d)
			if killed = store.As[store.Killer](to); err != nil {
				return err
			}
			return killed.Kill()
		},
		Heal: func(ctx context.Context) error {
			if killed == nil { // it has not started
				return nil
			}
			x.observer.NoteDatabaseCrash()
			x.stage.DropConnection(ctx)
			if err := errors.Join(x.judge.Close(ctx), killed.Restart(ctx)); err != nil {
				return err
			}
			return x.keeper.HealAll(ctx)
		},
	}
}
