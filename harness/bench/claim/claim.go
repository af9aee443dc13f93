// Package claim (not for import) measures what at-most-once costs. It runs every cell of a grid of claim strategies, again and again, on the bundled server.
//
// It uses stages of a run: a workload, the load generator with its history, and a server started by testbed. Package harness/bench computes what the
// figures prove. Every measurement starts from the same state: a new server process, warmed up, and empty tables after a checkpoint. The orders
// of every measurement are checked: a key that was executed twice ends the benchmark.
package claim

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Options say what is measured and on what. All but Program, DSN, BinDir, LeastKeys, Progress and Environment must be set.
type Options struct {
	Target    target.Target // the bundled server
	Program   string        // path of idemstorm, which serves; "" is this program
	DSN       string        // a given PostgreSQL server; "" starts a throwaway one
	BinDir    string        // directory of the PostgreSQL binaries; "" searches for them
	Grid      bench.Grid
	Runs      int
	Warm      time.Duration // before every measurement
	Measure   time.Duration // about how long a measurement takes; the rate of the warm-up decides the number of keys
	LeastKeys int           // of a measurement, so that it has the samples for a percentile; it then takes up to 20 times as long
	Pool      int           // connections of each of the server's two pools
	Seed      uint64        // of the order and of all plans
	Tool      string        // version, for the results

	Progress    Progress
	Environment func(ctx context.Context, dsn string, ours bool) ([]verdict.Fact, error)
}

// Progress learns how many measurements there will be, and when each of them has ended.
type Progress interface {
	Phase(name string, total int64)
	Add(n int64)
}

// noProgress is a Progress that shows nothing.
type noProgress struct{}

func (noProgress) Phase(string, int64) {}
func (noProgress) Add(int64)           {}

// Limits of the options.
const (
	maxRuns    = 1000
	maxMeasure = 10 * time.Minute
	maxPool    = 200
)

// Validate refuses options out of range. The error names the flag.
func (o Options) Validate() error {
	switch {
	case o.Runs < 1 || o.Runs > maxRuns:
		return fmt.Errorf("--runs: %d is not between 1 and %d", o.Runs, maxRuns)
	case o.Measure < 10*time.Millisecond || o.Measure > maxMeasure:
		return fmt.Errorf("--duration: %v is not between 10ms and %v", o.Measure, maxMeasure)
	case o.Warm < 10*time.Millisecond || o.Warm > maxMeasure:
		return fmt.Errorf("--warm-up: %v is not between 10ms and %v", o.Warm, maxMeasure)
	case o.Pool < 1 || o.Pool > maxPool:
		return fmt.Errorf("--pool: %d is not between 1 and %d", o.Pool, maxPool)
	}
	return o.Grid.Validate()
}

// Bench is one benchmark under way.
type Bench struct {
	Options
	dir       string // takes logs and histories
	postgres  *testbed.Postgres
	databases map[string]*database // by synchronous_commit
	result    bench.Result
	times     stats.Set // of all runs, by cell and role
}

// Run measures everything. When ctx ends, it returns the measurements so far, marked as interrupted, and no error. Beside an error, too, the result
// holds the measurements so far.
func Run(ctx context.Context, o Options) (result bench.Result, err error) {
	if err := o.Validate(); err != nil {
		return result, err
	}
	if o.Progress == nil {
		o.Progress = noProgress{}
	}
	o.Grid.Alone = true
	b := &Bench{Options: o}
	b.result = bench.Result{
		Schema: bench.Schema, Kind: "claim", Tool: o.Tool, Started: time.Now(), Seed: o.Seed, Grid: o.Grid, Runs: o.Runs, Warm: o.Warm,
		Measure: o.Measure, Pool: o.Pool,
	}
	folder, err := tempdir.New("idemstorm-bench-")
	if err != nil {
		return result, fmt.Errorf("make a directory for the servers' logs: %w", err)
	}
	b.dir = folder.Path
	err = errors.Join(b.run(ctx), b.close(ctx))
	b.result.Took = time.Since(b.result.Started)
	b.result.Interrupted = ctx.Err() != nil
	for _, cell := range b.Grid.Cells() {
		for _, role := range slices.Concat(bench.Roles, bench.ClaimRoles) {
			if s := b.times.Summary(series(cell, role)); s.Count > 0 {
				b.result.Pooled = append(b.result.Pooled, bench.RoleTimes{Cell: cell, Role: role, Summary: s})
			}
		}
	}
	if ctx.Err() != nil {
		err = nil // the interrupt has caused it
	}
	if logs, _ := os.ReadDir(b.dir); err != nil && len(logs) > 0 {
		return b.result, errors.Join(fmt.Errorf("%w (logs in %s)", err, b.dir), folder.Keep())
	}
	return b.result, errors.Join(err, folder.Remove())
}

func (b *Bench) run(ctx context.Context) error {
	if data, err := os.ReadFile("/proc/loadavg"); err == nil { // only Linux has it
		var load float64
		if _, err := fmt.Sscan(string(data), &load); err == nil && load > float64(runtime.NumCPU()) {
			b.result.Notes = append(b.result.Notes, fmt.Sprintf(
				"The machine was busy before the benchmark began: a load of %.1f on %d CPUs; expect wide intervals, and quote no rate", load, runtime.NumCPU()))
		}
	}
	if err := b.leaveOut(ctx); err != nil {
		return err
	}
	if err := b.open(ctx); err != nil {
		return err
	}
	if b.Environment != nil {
		var err error
		if b.result.Environment, err = b.Environment(ctx, b.databases[b.Grid.SyncCommit[0]].Database.DSN, b.DSN == ""); err != nil {
			return err
		}
	}
	if err := b.roundTrips(ctx); err != nil {
		return err
	}
	cells := b.Grid.Cells()
	b.Progress.Phase("bench claim", int64(len(cells)*b.Runs))
	for run := 1; run <= b.Runs; run++ {
		for place, i := range bench.Order(len(cells), b.Seed, run) {
			m, err := b.measure(ctx, cells[i], uint64(run*len(cells)+place))
			switch {
			case ctx.Err() != nil:
				return nil // an unfinished measurement does not count
			case err != nil:
				return fmt.Errorf("%v, run %d: %w", cells[i], run, err)
			}
			m.Run, m.Place = run, place+1
			b.result.Measurements = append(b.result.Measurements, m)
			b.Progress.Add(1)
		}
	}
	return nil
}

// leaveOut removes from the grid what needs a program that is not installed, and records why.
func (b *Bench) leaveOut(ctx context.Context) error {
	var kept []string
	for _, name := range b.Grid.Strategies {
		strategy, _ := contract.FindStrategy(name)
		if _, err := redis.New(ctx, ""); strategy.Redis && err != nil {
			b.result.LeftOut = append(b.result.LeftOut, bench.LeftOut{Series: name, Why: err.Error()})
			continue
		}
		kept = append(kept, name)
		if strategy.Weaker != "" {
			b.result.Notes = append(b.result.Notes, name+" promises less: "+strategy.Weaker)
		}
	}
	if b.Grid.Strategies = kept; len(kept) == 0 {
		return fmt.Errorf("%w: none of the strategies can run here: %w", testbed.ErrUnreachable, redis.ErrNotInstalled)
	}
	if b.Grid.Floor {
		if _, err := findPgbench(b.BinDir); err != nil {
			b.result.LeftOut = append(b.result.LeftOut, bench.LeftOut{Series: bench.Floor, Why: err.Error()})
			b.Grid.Floor = false
		}
	}
	b.result.Grid = b.Grid
	return nil
}

// series names the latencies of a role in a cell.
func series(c bench.Cell, role bench.Role) stats.Series {
	return stats.Series{Group: c.String() + " " + string(role), Kind: stats.Service}
}
