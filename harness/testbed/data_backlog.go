package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

const (
	oldWorkRests  = 1500 * time.Millisecond // longer than the pause of most workers that poll
	oldWorkWithin = 15 * time.Second
)

// finishOldWork lets the service do what was waiting in copied data, such as the rows of an outbox, before the first
// request. A row that changes again and again, as a heartbeat does, is no such work.
func (b *Testbed) finishOldWork(ctx context.Context) (err error) {
	if recorded := b.options.recorded != nil; len(b.Target.Data) == 0 && !(recorded && len(b.Companions) > 0) {
		return nil
	}
	b.endDownloads() // that work has real data
	none := &habit.Of(b.Target).NoOldWork
	if none.Load() { // all testbeds get the same copy
		return nil
	}
	recorder, err := capture.Open(ctx, &b.attached, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, recorder.Remove(ctx), recorder.Close(ctx)) }()
	var changes []effect.Change
	rows := map[[2]string]bool{}
	seen, stopped := tracker.End{Quiet: max(oldWorkRests, b.Target.Effects()), AtMost: oldWorkWithin, Changed: func() (isNew bool) {
		if err != nil {
			return false
		}
		changes, err = recorder.Read(ctx)
		changes = slices.DeleteFunc(changes, effect.Change.Leaves) // a heartbeat is a new message each time
		for _, c := range changes {
			row := [2]string{c.Table, c.Row}
			isNew, rows[row] = isNew || !rows[row] || c.Row == "", true
		}
		return isNew
	}}.Await(ctx)
	none.Store(len(rows) == 0 && err == nil && stopped == nil)
	if seen.Restless {
		warn(ctx, fmt.Sprintf("the service still changes %s %v after its start; if work was waiting in your data, let it finish there first",
			changes[0].Table, oldWorkWithin))
	}
	return cmp.Or(err, stopped)
}
