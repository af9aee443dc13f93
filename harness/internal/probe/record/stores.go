package record

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// bedStores follows the stores of a testbed through a recording, so that a request costs only what has changed.
type bedStores struct {
	bed      *testbed.Testbed
	saver    *testbed.Saver
	recorder *capture.Recorder // nil until it is opened, and after it has failed
}

// followStores makes the first copy, so that no test of the command has to wait for it. The caller must close it.
func followStores(ctx context.Context, bed *testbed.Testbed) *bedStores {
	b := &bedStores{bed: bed, saver: testbed.NewSaver(bed)}
	_, _ = b.save(ctx) // the first request tries again, and its route gets the error
	return b
}

func (b *bedStores) close(ctx context.Context) {
	b.closeCapture(ctx)
	_ = b.saver.Close(ctx) // the testbed ends too
}

func (b *bedStores) closeCapture(ctx context.Context) {
	if b.recorder != nil {
		_ = b.recorder.Close(ctx) // it only disconnects
		b.recorder = nil
	}
}

func (b *bedStores) watch(ctx context.Context) (*userdata.State, func(bool) []effect.Change, error) {
	state, err := b.save(ctx)
	if err != nil { // a migration has removed the capture, or a test beside this one is dropping the tables
		state, err = b.save(ctx)
	}
	if err != nil {
		return nil, nil, err
	}
	return state, func(wait bool) []effect.Change {
		if wait {
			time.Sleep(service.Promptly)
		}
		return netChanges(changesOf(ctx, b.recorder))
	}, nil
}

func (b *bedStores) save(ctx context.Context) (*userdata.State, error) {
	if err := b.skipChanges(ctx); err != nil {
		b.closeCapture(ctx)
		return nil, err
	}
	return b.saver.Save(ctx)
}

// skipChanges lets the capture begin now. A call under the key of an earlier test is then a change, as in the replay.
func (b *bedStores) skipChanges(ctx context.Context) (err error) {
	set := b.bed.Attached()
	if b.recorder == nil {
		b.recorder, err = capture.Open(ctx, set, false)
		return err
	}
	if _, err := b.recorder.Read(ctx); err != nil {
		return err
	}
	withData := slices.DeleteFunc(set.All(), func(n *store.Named) bool { return n.Driver.Service })
	calls, err := capture.Open(ctx, set, true, withData...)
	if err != nil {
		return err
	}
	b.recorder.ContinueCalls(calls)
	return calls.Close(ctx)
}

// netChanges has each row once, with its first and its last values. It leaves out messages, since a heartbeat would
// make each request look like a write.
func netChanges(changes []effect.Change) (net []effect.Change) {
	places := map[[3]any]int{}
	for _, c := range changes {
		row := [3]any{c.Store, c.Table, c.Row}
		at, known := places[row]
		switch {
		case c.Store == effect.Messages:
		case known && c.Row != "" && !c.Leaves():
			net[at].New, net[at].Expires = c.New, c.Expires
		default:
			places[row] = len(net)
			net = append(net, c)
		}
	}
	return slices.DeleteFunc(net, func(c effect.Change) bool { return c.Row != "" && !c.Leaves() && bytes.Equal(c.Old, c.New) })
}
