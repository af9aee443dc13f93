package testbed

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/provider/stripe"
	"github.com/idemstorm/idemstorm/harness/sandbox/shortcut"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
)

// PassOn prepares an idle testbed for the stage of a context, and reports whether that stage can have it.
func PassOn(ctx context.Context, b *Testbed, next target.Target) bool {
	if SkipsLauncher(b) && !shortcut.In(ctx).Allows() {
		return false
	}
	return b.takeLines(ctx, next) == nil
}

// SkipsLauncher reports whether a process of a testbed runs without the launcher of its command.
func SkipsLauncher(b *Testbed) bool {
	return slices.ContainsFunc(slices.Concat(b.Replicas, b.Companions), target.SkipsLauncher)
}

// onceCounter is a called service that can learn which of its calls must happen only once.
type onceCounter interface {
	CountOnce(func(*http.Request) string)
}

// takeLines makes the testbed what it would be if it had opened with the lines that its target file has got since.
func (b *Testbed) takeLines(ctx context.Context, next target.Target) error {
	t, added := target.WithLinesOf(next, b.Target)
	if !added {
		return nil
	}
	b.bound.Store(&t)
	b.Target, b.options.Target = t, t
	running := b.servers
	if err := b.installServers(ctx); err != nil {
		return err
	}
	for _, n := range b.attached.All() {
		if kind := n.Driver.Name; b.servers[kind].BinDir != running[kind].BinDir {
			return errors.New("the project names another version of " + n.Driver.Title)
		}
	}
	simulated := store.As[onceCounter](b.attached.FindService(stripe.Host))
	if call, declared := t.Calls[stripe.Host]; declared && simulated != nil {
		simulated.CountOnce(call.CountsOnce())
	}
	if err := b.startRedis(ctx); err != nil {
		return err
	}
	defer func() { b.Database = b.database() }()
	for process := -len(b.Companions); process <= len(b.Replicas); process++ { // some have not dialled it yet
		if err := b.connectAll(ctx, process, new(b.addresses)); err != nil {
			return err
		}
	}
	return nil
}
