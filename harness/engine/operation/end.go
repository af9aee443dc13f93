package operation

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func (r *runner) End(ctx context.Context, p Purpose, sent Sent) (ended Result, _ error) {
	ended.Took = r.window.age()
	if err := r.Limited(); err != nil && p != Load { // nobody may judge what a limit has cut short
		return ended, err
	}
	if r.data.Way().Rewinds { // each execution has taken the last execution back
		sent.Executions = min(sent.Executions, 1)
	}
	began := time.Now()
	done, err := r.work.Wait(ctx, p, sent)
	if p == WarmUp {
		r.window.MarkStale()
		return ended, ctx.Err()
	}
	ended.Unfinished = done.Unfinished
	if p != Load { // an interrupted run is still judged
		err = ctx.Err()
		ended.Took += time.Since(began)
	}
	if err == nil && sent.Inspect != nil {
		err = sent.Inspect(ctx)
	}
	if err != nil {
		return ended, err
	}
	r.work.NoteEnd(p, sent)
	ended.Window = r.window.read(ctx, p, sent, done)
	if r.window.Active() {
		r.window.NoteForeignRecords(ended.Window, p == Trial && !r.work.Crashing)
	}
	if p == Together {
		ended.Rows, ended.Drawn, err = r.data.Pins.Undo(ctx)
	}
	return ended, err
}

// Vacate lets running processes go on with other data. It waits for the work of the probe that has left a testbed at
// some time, and gives up the checkpoint. timing is nil if the controls of that probe have not ended.
func Vacate(ctx context.Context, bed *testbed.Testbed, waits Waits, timing *wait.Timing, left time.Time) error {
	r := newRunner(bed)
	r.Expect(waits)
	lag := wait.Tick
	switch {
	case timing != nil:
		lag = timing.Lag
	case waits.Silent:
		lag = 0
	}
	err := r.work.AwaitEarlier(ctx, max(lag, r.data.Way().Lingers+wait.Moment), left)
	if err != nil {
		return err
	}
	return r.data.Disallow(ctx)
}
