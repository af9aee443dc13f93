package record

import (
	"bytes"
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/bystander"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// bedStores follows the stores of a testbed through a recording, so that a request costs only what has changed.
type bedStores struct {
	saver   *testbed.Saver
	ops     *bystander.Bystander
	first   *userdata.State // nil if it could not be saved
	log     statementLog
	release func() error // ends the log
}

// followStores makes the first copy, so that no test of the command has to wait for it. The caller must close it.
func followStores(ctx context.Context, bed *testbed.Testbed) *bedStores {
	b := &bedStores{saver: testbed.NewSaver(bed), ops: bystander.New(bed)}
	b.release, _ = bed.Attached().Control(b.log.follow) // in a store without steps, only the changes tell operations apart
	b.first, _ = b.save(ctx)                            // the first request tries again, and its route gets the error
	return b
}

func (b *bedStores) close(ctx context.Context) {
	_ = b.release() // it fails where Control has
	b.ops.Close(ctx)
	_ = b.saver.Close(ctx) // the testbed ends too
}

func (b *bedStores) watch(ctx context.Context) (*userdata.State, func(bool) []effect.Change, error) {
	state, err := b.save(ctx)
	if err != nil { // a test beside this one is dropping the tables
		state, err = b.save(ctx)
	}
	if err != nil {
		return nil, nil, err
	}
	b.log.begin()
	return state, func(wait bool) []effect.Change {
		read := b.ops.Changes
		if wait {
			read = b.ops.End
		}
		return netChanges(b.ops.WithoutEarlierJobs(ctx, read(ctx)))
	}, nil
}

func (b *bedStores) statements() statements { return b.log.read() }

func (b *bedStores) save(ctx context.Context) (*userdata.State, error) {
	if err := b.ops.Begin(ctx); err != nil {
		return nil, err
	}
	return b.saver.Save(ctx)
}

// netChanges has each row once, with its first and its last values. It leaves out messages, since a heartbeat would
// make each request look like a write. So would the code that a development server compiles at the first visit.
func netChanges(changes []effect.Change) (net []effect.Change) {
	places := map[[3]any]int{}
	for _, c := range changes {
		row := [3]any{c.Store, c.Table, c.Row}
		at, known := places[row]
		switch {
		case c.Store == effect.Messages, capture.IsCompiled(c):
		case known && c.Row != "" && !c.Leaves():
			net[at].New, net[at].Expires = c.New, c.Expires
		default:
			places[row] = len(net)
			net = append(net, c)
		}
	}
	return slices.DeleteFunc(net, func(c effect.Change) bool { return c.Row != "" && !c.Leaves() && bytes.Equal(c.Old, c.New) })
}
