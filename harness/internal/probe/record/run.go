package record

import (
	"context"
	"errors"
	"io"
	"os/exec"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// Run runs the command of a testbed's target, and writes its output to a log. That its tests fail is no error.
func Run(ctx context.Context, bed *testbed.Testbed, names Names, log io.Writer) (Recording, error) {
	r := newRecorder(bedStores{bed}, names)
	relay := newRelay(r.begin)
	err := bed.Record(ctx, relay.hear, log)
	relay.stop()
	r.turn <- struct{}{} // the last request has ended
	out := r.result()
	out.Refused = bed.Guard().RefusedServers()
	if _, exited := errors.AsType[*exec.ExitError](err); exited && ctx.Err() == nil {
		out.Ended, err = err, nil
	}
	if err == nil {
		findSigners(ctx, bed, slices.Concat(out.Kept, out.Quiet))
	}
	return out, err
}

type bedStores struct{ *testbed.Testbed }

// watch only reads. A capture with triggers would be in the state, and in the way of the suite's migrations.
func (b bedStores) watch(ctx context.Context) (state *userdata.State, changes func(bool) []effect.Change, end func(), err error) {
	const tries = 2 // a test beside this one may be emptying the tables
	var recorder *capture.Recorder
	for try := 0; try < tries && recorder == nil; try++ {
		if state, err = b.State(ctx); err == nil {
			recorder, err = capture.Open(ctx, b.Attached(), true)
		}
	}
	if err != nil {
		return nil, nil, func() {}, err
	}
	changes = func(wait bool) []effect.Change {
		if wait {
			time.Sleep(service.Promptly)
		}
		changed, err := recorder.Read(ctx)
		if err != nil { // the request is kept, and its own test looks again
			return []effect.Change{{Table: err.Error()}}
		}
		return changed
	}
	return state, changes, func() { _ = recorder.Close(ctx) }, nil
}
