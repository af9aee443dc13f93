// Package reset gives each operation its data. No other package can take a checkpoint or go back to it.
//
// POST /orders works again under a new key, so the data stay. POST /orders/7/refund works only once, so the data go
// back to a checkpoint first. If the service caches that order in memory, its processes restart too.
package reset

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// Strategy gives the next operation its data.
type Strategy interface {
	// Next precedes each operation.
	Next(context.Context) error
	// Concurrent reports whether operations may overlap. Otherwise Next would take the changes of an open operation back.
	Concurrent() bool
}

// Operations are the operations whose data are reset.
type Operations interface {
	// FinishWork waits for the work of the latest operation.
	FinishWork(context.Context)
	// DiscardChanges drops the captured changes so far.
	DiscardChanges(context.Context)
	// AwaitQueues waits for the jobs that the service has queued for itself.
	AwaitQueues(context.Context)
	// CaptureFromRest says that the service is at rest. Unless a capture runs, it begins one that leaves some stores out.
	CaptureFromRest(ctx context.Context, without ...*store.Named)
	// CaptureError says why no capture runs, or is nil.
	CaptureError() error
}

// newKey leaves the data as they are.
type newKey struct{}

func (newKey) Next(context.Context) error { return nil }
func (newKey) Concurrent() bool           { return true }

// rewind goes back to the data before the first request. If its way restarts, the servers get new processes too.
type rewind struct {
	ops         Operations
	way         renewal.Way
	goBack      func(context.Context, renewal.Way) error
	restartNext *bool // asks for one restart
}

func (rewind) Concurrent() bool { return false }

func (r rewind) Next(ctx context.Context) error {
	r.ops.FinishWork(ctx)
	if err := ctx.Err(); err != nil {
		return err
	}
	way := r.way
	way.Restarts = way.Restarts || *r.restartNext
	*r.restartNext = false
	defer r.ops.DiscardChanges(ctx) // the writes of a rewind are not the service's
	return r.goBack(ctx, way)
}
