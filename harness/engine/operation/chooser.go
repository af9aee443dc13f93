package operation

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/engine/reset"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Chooser is the Runner of the experiment that chooses between new keys, rewinds and restarts.
type Chooser struct{ *runner }

// NewChooser returns the chooser for a testbed that has had no request.
func NewChooser(bed *testbed.Testbed) Chooser {
	reset.Allow(bed)
	return Chooser{newRunner(bed)}
}

// Checkpoint saves the data before the first operation.
func (c Chooser) Checkpoint(ctx context.Context) error { return c.data.Checkpoint(ctx) }

// GoBack precedes a change that later operations must begin with, such as the start of a further server. If the data go
// back between operations, they do so now, and the next operation takes a new checkpoint.
func GoBack(ctx context.Context, ops Runner) error {
	r := ops.(*runner)
	if !r.data.Way().Rewinds {
		return r.Await(ctx, wait.Settled())
	}
	if err := r.data.Strategy().Next(ctx); err != nil {
		return err
	}
	return r.data.DropCheckpoint(ctx)
}

// NotRewound names the stores that the checkpoint lacks.
func (c Chooser) NotRewound() []string { return c.data.NotRewound() }

// CheckRestart restarts a server, and fails if that undoes what the last operation has written to some tables.
func (c Chooser) CheckRestart(ctx context.Context, tables []string) error {
	return c.verifier.checkRestart(ctx, tables)
}

// Try makes the next operations in one way.
func (c Chooser) Try(w renewal.Way) {
	c.data.Try(c.withLag(w))
}

// withLag lets a rewind wait for a silence as long as a short lag, such as 40 ms. A runner waits for a longer lag
// itself, and a worker that polls would never be silent for so long.
func (c Chooser) withLag(w renewal.Way) renewal.Way {
	if lag := c.work.Profile().Measured.Lag; lag <= service.Promptly {
		w.Lingers = lag
	}
	return w
}

// Choose ends the experiment. It adds its measurements to the way, and gives up a checkpoint that is not needed.
func (c Chooser) Choose(ctx context.Context, w renewal.Way) (renewal.Way, error) {
	w = c.withLag(w)
	if w.Rewinds {
		return w, nil
	}
	return w, c.data.DropCheckpoint(ctx)
}
