package record

import (
	"context"
	"errors"
	"io"
	"os/exec"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// Run runs the command of a testbed's target, and writes its output to a log. That its tests fail is no error.
func Run(ctx context.Context, bed *testbed.Testbed, names Names, log io.Writer) (Recording, error) {
	followed := followStores(ctx, bed)
	r := newRecorder(followed, names)
	ended, err := runCommand(ctx, bed, r.begin, log)
	r.turns.close()
	followed.close(ctx)
	out := r.result()
	out.Ended, out.Refused = ended, bed.Guard().RefusedServers()
	if err != nil {
		return out, err
	}
	all, dialled := slices.Concat(out.Kept, out.Quiet), testbed.DialledByCommand(bed)
	for _, k := range all {
		k.OwnServer = dialled.OwnServer && !slices.Contains(dialled.Service, k.port())
	}
	r.locked(func() { out.Notes = append(out.Notes, r.ports.ofOtherServers(dialled.Service)...) })
	out.Settings = findSettings(bed.Target, all)
	findSigners(ctx, bed, all)
	return out, nil
}

// runCommand passes the requests of the command through a relay. ended is the error of a command that has failed.
func runCommand(ctx context.Context, bed *testbed.Testbed, begin func(context.Context, Request) func(answer), log io.Writer) (ended, err error) {
	relay := newRelay(begin)
	defer relay.stop()
	err = bed.Record(ctx, relay.hear, log)
	if _, exited := errors.AsType[*exec.ExitError](err); exited && ctx.Err() == nil {
		return err, nil
	}
	return nil, err
}
