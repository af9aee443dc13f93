package reset

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// fake is the Operations and the savedState of a service whose jobs take 2 s. It lists what happens to the data.
type fake struct {
	Operations
	savedState
	began  time.Time
	events []string
}

func (f *fake) note(what string) {
	f.events = append(f.events, fmt.Sprint(what, " at ", time.Since(f.began)))
}

func (f *fake) expect(t *testing.T, err error, want ...string) {
	t.Helper()
	if err != nil || !slices.Equal(f.events, want) {
		t.Errorf("got %q, want %q; error %v", f.events, want, err)
	}
}

func (*fake) FinishWork(context.Context)       { time.Sleep(2 * time.Second) }
func (*fake) NeedsLauncher() bool              { return false }
func (*fake) CaptureError() error              { return nil }
func (*fake) Undone() []store.RowChange        { return nil }
func (f *fake) DiscardChanges(context.Context) { f.note("discard") }

func (*fake) Sequences(context.Context) (map[string]store.Sequence, error) { return nil, nil }

func (f *fake) Rewind(ctx context.Context) error { return f.goBack(ctx, renewal.Way{}) }

func (f *fake) goBack(_ context.Context, w renewal.Way) error {
	if w.Restarts {
		f.note("restart")
	} else {
		f.note("rewind")
	}
	return nil
}

func TestOnlyOperationsUnderNewKeysMayOverlap(t *testing.T) {
	d := New(&testbed.Testbed{}, nil)
	underNewKeys := d.Strategy().Concurrent()
	d.Try(renewal.Way{Rewinds: true})
	if !underNewKeys || d.Strategy().Concurrent() {
		t.Errorf("under new keys: %t; with rewinds: %t", underNewKeys, d.Strategy().Concurrent())
	}
}

func TestARewindFollowsTheJobsAndRestartsOnlyOnceIfAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fake{began: time.Now()}
		s := rewind{ops: f, goBack: f.goBack, restartNext: new(true)}
		err := errors.Join(s.Next(t.Context()), s.Next(t.Context()))
		f.expect(t, err, "restart at 2s", "discard at 2s", "rewind at 4s", "discard at 4s")
	})
}

func TestAnInterruptedWaitLeavesTheData(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		f := &fake{began: time.Now()}
		err := rewind{ops: f, goBack: f.goBack, restartNext: new(false)}.Next(ctx)
		if !errors.Is(err, context.DeadlineExceeded) || len(f.events) > 0 {
			t.Errorf("got %q, error %v", f.events, err)
		}
	})
}

func TestPinnedRowsGoBackOnceForEachOperation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, f := t.Context(), &fake{began: time.Now()}
		d := New(&testbed.Testbed{}, f)
		d.Pins.pin = f
		f.expect(t, d.Strategy().Next(ctx))
		_, _, err := d.Pins.Undo(ctx)
		f.expect(t, errors.Join(err, d.Strategy().Next(ctx)), "rewind at 0s")
		f.expect(t, d.Strategy().Next(ctx), "rewind at 0s", "rewind at 2s") // nobody has ended the second operation
	})
}
