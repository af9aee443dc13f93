package reset

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/reset/internal/checkpoint"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Pins lets all operations begin with the same rows, such as a stock of 1. Different requests need that, because they
// are compared with their serial orders.
type Pins struct {
	data *Data
	bed  *testbed.Testbed
	ops  Operations

	pin       savedState                // nil unless Pin has taken it
	dirty     bool                      // an operation has begun, and its rows have not gone back
	keptWork  bool                      // Unpin has left the changes of an operation
	sequences map[string]store.Sequence // as the last operation has left them
	rows      *Rows                     // nil until a probe asks for them
}

// savedState is a checkpoint.Checkpoint.
type savedState interface {
	Rewind(context.Context) error
	Undone() []store.RowChange
	CanPreview() bool
	Preview(context.Context) ([]store.RowChange, error)
	Sequences(context.Context) (map[string]store.Sequence, error)
	Close(context.Context) error
}

// pinned is the Strategy between Pin and Unpin.
type pinned struct{ pins *Pins }

func (s pinned) Next(ctx context.Context) error { return s.pins.resetToPin(ctx) }
func (pinned) Concurrent() bool                 { return false }

// Pinned is true between Pin and Unpin.
func (p *Pins) Pinned() bool { return p.pin != nil }

// TakeOver brings a testbed that other probes have used to its first state, and keeps all later changes until Pin.
func (p *Pins) TakeOver(ctx context.Context) error {
	return errors.Join(p.data.Strategy().Next(ctx), p.data.Disallow(ctx))
}

// HandBack ends TakeOver. It reports whether other probes can begin with the data that are left.
func (p *Pins) HandBack(ctx context.Context) bool {
	if p.pin == nil || p.keptWork || p.resetToPin(ctx) != nil || p.Unpin(ctx) != nil {
		return false
	}
	Allow(p.bed)
	return !p.data.Way().Rewinds || len(p.bed.Target.Setup) == 0 // each rewind sends the setup again
}

// Pin makes the present state that with which each operation begins. The service must be at rest.
func (p *Pins) Pin(ctx context.Context) (err error) {
	if err := p.Unpin(ctx); err != nil {
		return err
	}
	p.ops.AwaitQueues(ctx) // each rewind would bring back a running job without its worker
	pin, err := checkpoint.Take(ctx, p.bed)
	if err != nil {
		return err
	}
	p.pin = pin
	var withRows []*store.Named
	for _, n := range p.bed.Attached().All() {
		if keepsData(n) && slices.Contains(pin.Lacks(), n.Driver.Title) {
			return fmt.Errorf("%s cannot be put back between two orders of the requests; let the test start its own", n.Driver.Title)
		}
		if holdsRows(n) {
			withRows = append(withRows, n)
		}
	}
	p.ops.CaptureFromRest(ctx, withRows...) // the checkpoint lists the rows
	_, err = p.drawn(ctx)
	return err
}

// Unpin keeps the changes from now on.
func (p *Pins) Unpin(ctx context.Context) error {
	pin := p.pin
	if pin == nil {
		return nil
	}
	p.keptWork = p.keptWork || p.dirty
	p.pin, p.dirty, p.sequences = nil, false, nil
	return pin.Close(ctx)
}

func keepsData(n *store.Named) bool {
	return capture.Sees(n.Store) && !n.Driver.Service && store.As[store.Broker](n) == nil
}

// holdsRows reports whether Undo returns the changes of a store.
func holdsRows(n *store.Named) bool { return keepsData(n) && !n.Driver.Keys }

func (p *Pins) resetToPin(ctx context.Context) (err error) {
	if p.dirty {
		p.ops.FinishWork(ctx)
		_, _, err = p.Undo(ctx)
	}
	p.dirty = true
	return err
}

// Undo goes back to the pinned state, and returns the rows that had changed and the numbers that were drawn.
func (p *Pins) Undo(ctx context.Context) ([]store.RowChange, []serial.Drawn, error) {
	if p.pin == nil {
		return nil, nil, nil
	}
	if err := p.ops.CaptureError(); err != nil {
		return nil, nil, err
	}
	if err := p.pin.Rewind(ctx); err != nil {
		return nil, nil, err
	}
	p.dirty = false
	drawn, err := p.drawn(ctx)
	return p.pin.Undone(), drawn, err
}

// CanPreview reports whether the operations since Pin have changed rows only in stores inside the service. A database
// server that they leave alone does not matter, such as the one behind a DATABASE_URL that the service never reads.
func (p *Pins) CanPreview() bool { return p.pin != nil && p.pin.CanPreview() }

// Preview returns what Undo would return now, and leaves the rows. It needs CanPreview.
func (p *Pins) Preview(ctx context.Context) ([]store.RowChange, []serial.Drawn, error) {
	rows, err := p.pin.Preview(ctx)
	return rows, newIDs(rows, nil), err
}
