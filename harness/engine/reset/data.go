package reset

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/reset/internal/rewinder"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Data chooses the Strategy for one testbed.
type Data struct {
	// Keeper replaces the processes where a way needs that.
	Keeper *keeper.Keeper
	// Pins replace the usual strategy while different requests are compared.
	Pins *Pins

	bed         *testbed.Testbed
	ops         Operations
	tried       *renewal.Way // in place of the chosen way
	restartNext bool
}

// New returns the data of a testbed. They go back only after Allow.
func New(bed *testbed.Testbed, ops Operations) *Data {
	d := &Data{bed: bed, ops: ops}
	d.Pins = &Pins{data: d, bed: bed, ops: ops}
	return d
}

// Allow lets the data of a testbed go back between operations. The data of load must stay.
func Allow(bed *testbed.Testbed) { rewinder.Attach(bed) }

// Allowed reports whether Allow holds for the testbed.
func (d *Data) Allowed() bool { return rewinder.Of(d.bed) != nil }

// Strategy follows from the way that the check has chosen for the service.
func (d *Data) Strategy() Strategy {
	switch way := d.Way(); {
	case d.Pins.Pinned():
		return pinned{d.Pins}
	case way.Rewinds:
		return rewind{ops: d.ops, way: way, goBack: d.goBack, restartNext: &d.restartNext}
	}
	return newKey{}
}

// Way says how the operations of the testbed are made.
func (d *Data) Way() renewal.Way {
	if d.tried != nil {
		return *d.tried
	}
	return rewinder.WayOf(d.bed)
}

// Try makes the next operations in one way, for the experiment that chooses the way.
func (d *Data) Try(w renewal.Way) { d.tried = &w }

// Trying reports whether that experiment runs.
func (d *Data) Trying() bool { return d.tried != nil }

// RestartNext says whether the next rewind also replaces the processes.
func (d *Data) RestartNext(restart bool) { d.restartNext = restart }

// Restart starts some servers again, and leaves the data. The servers are numbered from 1.
func (d *Data) Restart(ctx context.Context, servers ...int) error {
	return rewinder.Restart(ctx, d.bed, d.Keeper, servers...)
}

func (d *Data) goBack(ctx context.Context, w renewal.Way) error {
	return rewinder.Of(d.bed).Rewind(ctx, w, d.Keeper)
}

// Checkpoint saves the data before the first operation. Without this call, the first rewind saves them.
func (d *Data) Checkpoint(ctx context.Context) error { return rewinder.Of(d.bed).Keep(ctx) }

// NotRewound names the stores that the checkpoint lacks.
func (d *Data) NotRewound() []string { return rewinder.Of(d.bed).Lacks() }

// DropCheckpoint gives the checkpoint up, and leaves the data.
func (d *Data) DropCheckpoint(ctx context.Context) error { return rewinder.Of(d.bed).Close(ctx) }

// Disallow gives the checkpoint up, and takes Allow back.
func (d *Data) Disallow(ctx context.Context) error {
	of := rewinder.Of(d.bed)
	if of == nil {
		return nil
	}
	return of.Detach(ctx)
}
