// Package benchmark runs the commands below idemstorm bench, and prints and saves what they measure.
package benchmark

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/resultdir"
	"github.com/idemstorm/idemstorm/cmd/internal/seed"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/claim"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// ClaimOptions are the flags of `bench claim`.
type ClaimOptions struct {
	Grid, Out string
	Filter    bench.Grid
	Bundled   claim.Options
	Quiet     bool
	NoFloor   bool
	Service   ServiceOptions
	Given     func(flag string) bool
}

// keysForP99 are a few more than the 368 samples that p99 needs.
const keysForP99 = 400

// complete selects the grid and sets the defaults.
func (f *ClaimOptions) complete() (err error) {
	o := &f.Bundled
	switch f.Grid {
	case "quick":
		o.Grid = bench.Quick()
	case "full":
		o.Grid = bench.Full()
	default:
		return fmt.Errorf("--grid: %q is neither quick nor full", f.Grid)
	}
	o.Grid.Floor = !f.NoFloor
	setValues(&o.Grid.Strategies, f.Filter.Strategies)
	setValues(&o.Grid.Clients, f.Filter.Clients)
	setValues(&o.Grid.Duplicates, f.Filter.Duplicates)
	setValues(&o.Grid.Handler, f.Filter.Handler)
	setValues(&o.Grid.SyncCommit, f.Filter.SyncCommit)
	if o.Measure == 0 {
		o.Measure, o.LeastKeys = 500*time.Millisecond, keysForP99
		if f.Grid == "full" {
			o.Measure, o.LeastKeys = 2*time.Second, 0
		}
	}
	if o.Target, err = targetfile.OrderServer(); err != nil {
		return err
	}
	o.Tool, o.Environment = run.Version(), run.Environment
	return o.Validate()
}

// setValues sets a dimension of the grid if its flag was given.
func setValues[T any](dimension *[]T, values []T) {
	if values != nil {
		*dimension = slices.Clone(values)
	}
}

// report writes the files and prints the table.
func (f *ClaimOptions) report(stdout io.Writer, result bench.Result) error {
	if err := reports.SaveBench(f.Out, result); err != nil {
		return err
	}
	if f.Quiet {
		return nil
	}
	if err := terminal.WriteBench(stdout, console.Terminal(), result); err != nil {
		return err
	}
	_, err := fmt.Fprintf(stdout, "\nReport: %s · raw data: %s · for benchstat: %s\n", filepath.Join(f.Out, reports.BenchHTMLFile),
		filepath.Join(f.Out, bench.File), filepath.Join(f.Out, reports.BenchTextFile))
	return err
}

// Run measures the service of --target, or else the bundled strategies.
func (f *ClaimOptions) Run(ctx context.Context, stdout, stderr io.Writer) error {
	tidy, err := resultdir.Default(&f.Out, time.Now(), "-bench")
	if err != nil {
		return err
	}
	defer tidy()
	if f.Bundled.Seed == 0 {
		f.Bundled.Seed = seed.New()
	}
	if f.Given("target") {
		return f.benchService(ctx, stdout)
	}
	targetfile.AnnounceBundled(stderr, true, f.Given("quiet"))
	if err := f.complete(); err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	show := console.NewProgress(f.Quiet)
	f.Bundled.Progress = show
	result, err := claim.Run(ctx, f.Bundled)
	show.Done()
	if len(result.Measurements) > 0 {
		err = errors.Join(err, f.report(stdout, result))
	}
	switch {
	case errors.Is(err, claim.ErrViolated):
		return exitcode.With(verdict.ExitViolated, err)
	case errors.Is(err, testbed.ErrUnreachable):
		return exitcode.With(verdict.ExitUnreachable, err)
	case err != nil:
		return exitcode.With(verdict.ExitUnreachable, fmt.Errorf("bench claim: %w", err))
	case result.Interrupted && len(result.Measurements) == 0:
		return exitcode.With(verdict.ExitInconclusive, errors.New("interrupted before the first measurement"))
	case result.Interrupted:
		return exitcode.With(verdict.ExitInconclusive, errors.New("interrupted: the results so far are saved, and marked as interrupted"))
	}
	return nil
}
