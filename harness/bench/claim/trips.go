package claim

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

const (
	tripKeys    = 20
	tripWarmUps = 2 // of as many keys; afterwards each statement is prepared on each connection
	tripBound   = 20 * time.Second
)

// roundTrips counts how often a server of each series waits for its database. The number depends on the code, not on the load, so it is counted once:
// with one client, one connection in each pool, and all statements prepared before.
func (b *Bench) roundTrips(ctx context.Context) error {
	for _, series := range b.Grid.Series() {
		if series == b.Grid.Again() || series == bench.Floor {
			continue
		}
		trips, err := b.countRoundTrips(ctx, bench.Cell{Series: series, Setting: bench.Setting{Clients: 1, Duplicates: 1, SyncCommit: b.Grid.SyncCommit[0]}})
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return fmt.Errorf("count the round trips of %s: %w", series, err)
		}
		b.result.RoundTrips = append(b.result.RoundTrips, trips)
	}
	return nil
}

func (b *Bench) countRoundTrips(ctx context.Context, c bench.Cell) (trips bench.RoundTrips, err error) {
	if err := b.databases[c.SyncCommit].reset(ctx); err != nil {
		return trips, err
	}
	l, err := b.serve(ctx, c, 1, true)
	if err != nil {
		return trips, err
	}
	defer func() { err = errors.Join(err, l.server.Close(ctx)) }()
	phases := l.phases(tripKeys, tripBound)
	for range tripWarmUps {
		if _, err := l.play(ctx, phases, nil); err != nil {
			return trips, fmt.Errorf("warm up: %w", err)
		}
	}
	counter := &stepCounter{done: map[string]int64{}}
	for _, path := range l.server.Attached().Routes() {
		if !path.To.Driver.SQL || path.Process < 1 {
			continue
		}
		if err := path.SetController(counter); err != nil {
			return trips, err
		}
	}
	if _, err := l.play(ctx, phases, counter); err != nil {
		return trips, err
	}
	return bench.RoundTrips{Series: c.Series, Winner: counter.of(race), Replay: counter.of(again)}, nil
}

// stepCounter counts the steps that reach the database, by the phase of the load. The server waits once for each.
type stepCounter struct {
	steps atomic.Int64
	begun int64
	phase string
	done  map[string]int64
}

// Decide implements step.Controller.
func (c *stepCounter) Decide(context.Context, *step.Step) wire.Action {
	c.steps.Add(1)
	return wire.Action{}
}

// Ended implements step.Controller.
func (c *stepCounter) Ended(*step.Step, step.Outcome) {}

// Phase implements loadgen.Progress.
func (c *stepCounter) Phase(name string, _ int64) { c.phase, c.begun = name, c.steps.Load() }

// Add implements loadgen.Progress.
func (c *stepCounter) Add(int64) {}

// Done implements loadgen.Progress.
func (c *stepCounter) Done() {
	c.done[c.phase] = c.steps.Load() - c.begun
}

// of is the number of steps for each request of a phase.
func (c *stepCounter) of(phase string) float64 { return float64(c.done[phase]) / tripKeys }
