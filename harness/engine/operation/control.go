package operation

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/target"
)

// control precedes the replay of a finding. It shows that the running servers do the plain work, whatever they remember.
// A server starts anew only if it does not, or if it needs its launcher. Requests that run together have their serial
// orders instead.
func (v *Verifier) control(ctx context.Context) error {
	r := v.r
	if v.plain == nil || r.data.Pins.Pinned() {
		return nil
	}
	for i, server := range r.bed.Replicas {
		restarts := target.SkipsLauncher(server) && (i == 0 || r.findings.Replay() == confirm.WithLaunchers)
		if restarts {
			if err := r.data.Restart(ctx, i+1); err != nil {
				return err
			}
		}
		if restarts || r.shortcuts().OldData() {
			if err := v.controlAt(ctx, i+1); err != nil {
				return err
			}
		}
	}
	return nil
}

// controlAt sends the plain request to a server, from 1.
func (v *Verifier) controlAt(ctx context.Context, server int) error {
	r := v.r
	if r.data.Way().Rewinds { // its last try has new processes
		return v.verify(ctx, v.plain(server), verifyTries)
	}
	send := func() error {
		if err := r.Await(ctx, wait.Settled()); err != nil {
			return err
		}
		r.window.Begin(ctx)
		return v.verify(ctx, v.plain(server), verifyTries)
	}
	err := send()
	if err == nil || ctx.Err() != nil {
		return err
	}
	if err := r.data.Restart(ctx, server); err != nil {
		return err
	}
	return send()
}
