package testbed

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/provider/stripe"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	callstore "github.com/idemstorm/idemstorm/harness/internal/store/calls"
	redisstore "github.com/idemstorm/idemstorm/harness/internal/store/redis"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// PassOn prepares an idle testbed for the stage of a context, and reports whether that stage can have it.
func PassOn(ctx context.Context, b *Testbed, next target.Target) bool {
	if SkipsLauncher(b) && !shortcut.In(ctx).Take() {
		return false
	}
	return b.takeLines(ctx, next) == nil
}

// SkipsLauncher reports whether a process of a testbed runs without the launcher of its command.
func SkipsLauncher(b *Testbed) bool {
	return slices.ContainsFunc(slices.Concat(b.Replicas, b.Companions), target.SkipsLauncher)
}

// takeLines makes the testbed what it would be if it had opened with the lines that its target file has got since.
func (b *Testbed) takeLines(ctx context.Context, next target.Target) error {
	t, added := target.WithLinesOf(next, b.Target)
	if !added {
		return nil
	}
	b.bound.Store(&t)
	b.Target, b.options.Target = t, t
	running := b.servers[redisstore.Driver.Name].BinDir
	if err := b.installServers(ctx); err != nil {
		return err
	}
	if b.servers[redisstore.Driver.Name].BinDir != running {
		return errors.New("the project names another version of the store")
	}
	simulated := store.As[*callstore.Store](b.attached.FindService(stripe.Host))
	if call, declared := t.Calls[stripe.Host]; declared && simulated != nil {
		simulated.CountOnce(call.CountsOnce())
	}
	if err := b.startRedis(ctx); err != nil {
		return err
	}
	defer b.publish()
	for process := -len(b.Companions); process <= len(b.Replicas); process++ { // some have not dialled it yet
		if err := b.connectAll(ctx, process, new(b.addresses)); err != nil {
			return err
		}
	}
	return nil
}
