package operation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/checkpoint"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
)

// Different requests are compared with their serial orders, so all their trials must begin with the same rows.

// pinning is the state of a runner whose operations are Together.
type pinning struct {
	pin   *checkpoint.Checkpoint // nil unless Pin has taken it
	dirty bool                   // an operation has begun, and its rows have not gone back

	keptWork  bool                      // Unpin has left the changes of an operation
	sequences map[string]store.Sequence // see drawn
}

// TakeOver brings a testbed that other probes have used to its first state, and keeps all later changes until Pin.
func (r *Runner) TakeOver(ctx context.Context) error {
	return errors.Join(r.reset(ctx), r.dropCheckpoint(ctx))
}

// HandBack ends TakeOver. It reports whether other probes can begin with the data that are left.
func (r *Runner) HandBack(ctx context.Context) bool {
	if r.pin == nil || r.keptWork || r.resetToPin(ctx) != nil || r.Unpin(ctx) != nil {
		return false
	}
	rewinder.Attach(r.bed)
	return !r.way().Rewinds || len(r.bed.Target.Setup) == 0 // each rewind sends the setup again
}

// Pin makes the present state that with which each operation begins. The service must be at rest.
func (r *Runner) Pin(ctx context.Context) (err error) {
	if err := r.Unpin(ctx); err != nil {
		return err
	}
	r.AwaitQueues(ctx) // each rewind would bring back a running job without its worker
	if r.pin, err = checkpoint.Take(ctx, r.bed); err != nil {
		return err
	}
	var withRows []*store.Named
	for _, n := range r.bed.Attached().All() {
		if keepsData(n) && slices.Contains(r.pin.Lacks(), n.Driver.Title) {
			return fmt.Errorf("%s cannot be put back between two orders of the requests; let the test start its own", n.Driver.Title)
		}
		if holdsRows(n) {
			withRows = append(withRows, n)
		}
	}
	if !r.observer.Active() { // the checkpoint lists the rows
		r.Observe(ctx, time.Now(), withRows...)
	}
	r.enter(finished)
	_, err = r.drawn(ctx)
	return err
}

// Unpin keeps the changes from now on.
func (r *Runner) Unpin(ctx context.Context) error {
	pin := r.pin
	r.pinning = pinning{keptWork: r.keptWork || r.dirty}
	return pin.Close(ctx)
}

func keepsData(n *store.Named) bool {
	return capture.Sees(n.Store) && !n.Driver.Service && store.As[store.Broker](n) == nil
}

// holdsRows reports whether Result.Rows has the changes of a store.
func holdsRows(n *store.Named) bool { return keepsData(n) && !n.Driver.Keys }

func (r *Runner) resetToPin(ctx context.Context) (err error) {
	if r.dirty {
		r.finish(ctx)
		_, _, err = r.undo(ctx)
	}
	r.dirty = true
	return err
}

// undo goes back to the pinned state, and returns the rows that had changed and the numbers that were drawn.
func (r *Runner) undo(ctx context.Context) ([]store.RowChange, []serial.Drawn, error) {
	if r.pin == nil {
		return nil, nil, nil
	}
	if !r.observer.Active() {
		return nil, nil, errors.New(strings.Join(r.observer.Facts().Missing, "; "))
	}
	if err := r.pin.Rewind(ctx); err != nil {
		return nil, nil, err
	}
	r.dirty = false
	drawn, err := r.drawn(ctx)
	return r.pin.Undone(), drawn, err
}
