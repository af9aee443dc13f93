// Package bystander reads the changes of requests that Idemstorm does not send itself.
package bystander

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Bystander begins and ends operations that another client sends, such as the tests of the project. That client has
// time limits, so the waits are short. What they miss must not count for a service.
type Bystander struct {
	stores   *store.Set
	recorder *capture.Recorder // nil until it is opened, and after it has failed
	jobs     *joblib.Tracker
	earlier  joblib.Counts // at Begin
}

// New follows the stores of a testbed. The caller must Close the result.
func New(bed *testbed.Testbed) *Bystander {
	t, stores := bed.Target, bed.Attached()
	known := new(joblib.Memory) // that of the service must keep its first looks for the check
	return &Bystander{stores: stores, jobs: joblib.NewTracker(joblib.With(t.JobLibraries), t.Evidence.Executions, stores.Scripters, known)}
}

// Close ends the capture. The next Begin opens a new one.
func (b *Bystander) Close(ctx context.Context) {
	if b.recorder != nil {
		_ = b.recorder.Close(ctx) // it only disconnects
		b.recorder = nil
	}
}

// Begin drops the changes so far. A call under the key of an earlier operation is then a change, as in a replay.
func (b *Bystander) Begin(ctx context.Context) (err error) {
	b.noteEarlierJobs(ctx)
	if b.recorder != nil && b.skip(ctx) == nil {
		return nil
	}
	b.Close(ctx) // a migration may have removed the capture
	b.recorder, err = capture.Open(ctx, b.stores, false)
	return err
}

func (b *Bystander) skip(ctx context.Context) error {
	if _, err := b.recorder.Read(ctx); err != nil {
		return err
	}
	withData := slices.DeleteFunc(b.stores.All(), func(n *store.Named) bool { return n.Driver.Service })
	calls, err := capture.Open(ctx, b.stores, true, withData...)
	if err != nil {
		return err
	}
	b.recorder.ContinueCalls(calls)
	return calls.Close(ctx)
}

// Changes returns those since Begin or the last reading. A failed reading is one change of the store replay.Unread.
func (b *Bystander) Changes(ctx context.Context) []effect.Change {
	changed, err := b.recorder.Read(ctx)
	if err != nil {
		return []effect.Change{{Store: replay.Unread, Table: err.Error()}}
	}
	return changed
}

// End is Changes after a moment for the writes that follow an answer.
func (b *Bystander) End(ctx context.Context) []effect.Change {
	_ = service.Pause(ctx, service.Promptly) // the reading then fails
	return b.Changes(ctx)
}

// Rest waits until the stores are at rest. It returns all that has changed, and what was still changing at the end.
func (b *Bystander) Rest(ctx context.Context) (all, unrest []effect.Change) {
	const rests, each = 3, 500 * time.Millisecond
	for range rests {
		_ = service.Pause(ctx, each) // the reading then fails
		unrest = b.Changes(ctx)
		if len(unrest) == 0 {
			break
		}
		all = append(all, unrest...)
	}
	return all, unrest
}
