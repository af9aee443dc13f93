// Package rewinder brings a testbed back to its state before the first request: its data, and if needed its processes.
package rewinder

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/reset/internal/checkpoint"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/tracker"
)

const (
	moment       = 10 * time.Millisecond  // without a byte to a store, after which a request has ended
	afterStart   = 150 * time.Millisecond // the same for a start, since many services listen before they seed
	mostSilences = 10                     // bounds the wait for a service that never rests
)

// Rewinder keeps the checkpoint of one testbed. One operation at a time may use it.
type Rewinder struct {
	bed   *testbed.Testbed
	point *checkpoint.Checkpoint // nil before the first operation
	sent  map[int]int64          // by each server when a rewind had started it

	detached bool
	rested   []*process.Process // have had their time to seed before an earlier checkpoint
}

// Attach gives a testbed its rewinder, unless it has one. A testbed for load gets none.
func Attach(bed *testbed.Testbed) *Rewinder {
	r, _ := bed.Attached().Rewinder.(*Rewinder)
	if r == nil {
		r = &Rewinder{bed: bed, detached: true}
		bed.Attached().Rewinder = r
	}
	if r.detached {
		r.detached, r.sent = false, map[int]int64{}
	}
	return r
}

// Detach takes Attach back, and gives the checkpoint up.
func (r *Rewinder) Detach(ctx context.Context) error {
	r.detached = true
	return r.Close(ctx)
}

// Of returns the rewinder of a testbed; nil if it has none.
func Of(bed *testbed.Testbed) *Rewinder {
	if bed == nil {
		return nil
	}
	r, _ := bed.Attached().Rewinder.(*Rewinder)
	if r == nil || r.detached {
		return nil
	}
	return r
}

// WayOf says how the operations of a testbed are made.
func WayOf(bed *testbed.Testbed) renewal.Way {
	if Of(bed) == nil {
		return renewal.Way{}
	}
	return bed.Target.Renewal().Way()
}

// Keep takes the checkpoint.
func (r *Rewinder) Keep(ctx context.Context) (err error) {
	if err := r.Close(ctx); err != nil {
		return err
	}
	silence, running := afterStart, r.processes()
	if len(running) > 0 && slices.Equal(running, r.rested) {
		silence = moment + WayOf(r.bed).Lingers
	}
	r.awaitSilence(ctx, silence)
	r.rested = running
	r.point, err = checkpoint.Take(ctx, r.bed)
	return err
}

// processes lists those that the test has started.
func (r *Rewinder) processes() (all []*process.Process) {
	for _, p := range slices.Concat(r.bed.Replicas, r.bed.Companions) {
		if p.IsChild() {
			all = append(all, p.Process())
		}
	}
	return all
}

// Lacks names the stores that stay as they are.
func (r *Rewinder) Lacks() []string {
	if r.point == nil {
		return nil
	}
	return r.point.Lacks()
}

// Rewind goes back to the checkpoint; the first call takes it. The caller has awaited the jobs of the last operation.
func (r *Rewinder) Rewind(ctx context.Context, w renewal.Way, k *keeper.Keeper) error {
	if r.point == nil {
		return r.Keep(ctx)
	}
	r.bed.ForgetSetup() // each operation logs in anew, so no session is lost and no token expires
	r.awaitSilence(ctx, moment+w.Lingers)
	if !w.Restarts && r.point.Rewind(ctx) == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	used := slices.DeleteFunc(k.Servers(), r.isUnused)
	err := r.restart(ctx, k, used, r.point.Rewind) // that also ends a transaction which has kept the data from going back
	for _, server := range used {
		r.sent[server] = testbed.SentBy(r.bed, r.bed.Replicas[server-1])
	}
	return err
}

// isUnused reports whether a server has seen no data since a rewind has started it.
func (r *Rewinder) isUnused(number int) bool {
	server := r.bed.Replicas[number-1]
	then, started := r.sent[number]
	return started && then > 0 && then == testbed.SentBy(r.bed, server) && server.Running() && !r.bed.Attached().HasFiles()
}

// Restart starts some servers again, and leaves the data.
func Restart(ctx context.Context, bed *testbed.Testbed, k *keeper.Keeper, servers ...int) error {
	r := Rewinder{bed: bed}
	return r.restart(ctx, k, servers, func(context.Context) error { return nil })
}

func (r *Rewinder) restart(ctx context.Context, k *keeper.Keeper, servers []int, meanwhile func(context.Context) error) error {
	if slices.ContainsFunc(servers, func(n int) bool { return !r.bed.Replicas[n-1].IsChild() }) {
		return errors.New("go back to the first state: the servers run in the caller's process, and cannot be restarted")
	}
	if err := k.Kill(servers...); err != nil {
		return err
	}
	failed := meanwhile(ctx)
	if err := k.Start(ctx, servers...); err != nil {
		return errors.Join(failed, err)
	}
	r.awaitSilence(ctx, afterStart)
	return failed
}

// awaitSilence waits until the service has sent nothing for some time.
func (r *Rewinder) awaitSilence(ctx context.Context, d time.Duration) {
	_, _ = tracker.End{Quiet: d, AtMost: mostSilences * d, Changed: testbed.HasSent(r.bed)}.Await(ctx) // the caller asks ctx
}

// Close gives the checkpoint up. The data stay as they are.
func (r *Rewinder) Close(ctx context.Context) error {
	point := r.point
	r.point = nil
	return point.Close(ctx)
}
