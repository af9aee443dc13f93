package benchmark

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// ExplorerOptions are the flags of `bench explorer`.
type ExplorerOptions struct {
	Strategies []string
	Runs       int
	BinDir     string
}

// explore measures one strategy and writes its row of the table. The first exploration is a warm-up.
func (f ExplorerOptions) explore(ctx context.Context, w io.Writer, strategy string) (exit int, err error) {
	server, err := targetfile.OrderServer()
	if err != nil {
		return 0, err
	}
	x, clean, err := exploration.OpenTemporaryExploration(ctx, rig.Options{Target: server, Strategy: strategy, BinDir: f.BinDir})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, clean()) }()
	var rates []float64
	var last schedule.Result
	for run := range f.Runs + 1 {
		last, err = x.Explore(ctx, explore.Options{Preemptions: schedule.Unbounded, Reduce: true, Symmetry: true})
		if err != nil || ctx.Err() != nil {
			return 0, err
		}
		if exit = last.Exit(); exit != verdict.ExitHeld {
			break
		}
		if run > 0 {
			rates = append(rates, float64(last.Schedules)/last.Took.Seconds())
		}
	}

	rate, interval, each := "–", "–", "–"
	middle := bench.Median(rates)
	if middle.Runs > 0 {
		rate = fmt.Sprintf("%.0f", middle.Value)
		each = fmt.Sprintf("%.2f", float64(time.Second.Milliseconds())/middle.Value)
	}
	if middle.Known {
		interval = fmt.Sprintf("%.0f to %.0f", middle.Low, middle.High)
	}
	fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\t%s\n", strategy, last.Schedules, last.Claim(), rate, interval, each)
	return exit, nil
}

// Explorer measures the schedules per second for each strategy, and prints a table.
func Explorer(ctx context.Context, stdout io.Writer, f ExplorerOptions) error {
	if f.Runs < 1 || f.Runs > 1000 {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("--runs: %d is not between 1 and 1000", f.Runs))
	}
	for i, name := range f.Strategies {
		s, known := contract.FindStrategy(name)
		switch {
		case !known || name == "":
			return exitcode.With(verdict.ExitUsage, fmt.Errorf("--strategies: %q is none of %v", name, contract.StrategyNames()))
		case s.Redis:
			return exitcode.With(verdict.ExitUsage, fmt.Errorf("--strategies: %s cannot be explored: it claims keys in Redis, not by SQL statements", name))
		case slices.Contains(f.Strategies[:i], name):
			return exitcode.With(verdict.ExitUsage, fmt.Errorf("--strategies: %s is named twice", name))
		}
	}

	table := tabwriter.NewWriter(stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "strategy\tschedules\tof\tschedules/s\t95 % interval\tms per schedule")
	worst := verdict.ExitHeld
	for _, name := range f.Strategies {
		exit, err := f.explore(ctx, table, name)
		if ctx.Err() != nil {
			return exitcode.With(verdict.ExitInconclusive, errors.Join(errors.New("interrupted: explorations that had not ended are not counted"), table.Flush()))
		}
		if err != nil {
			return exitcode.With(verdict.ExitUnreachable, errors.Join(fmt.Errorf("bench explorer: %s: %w", name, err), table.Flush()))
		}
		if worst == verdict.ExitHeld || exit == verdict.ExitViolated {
			worst = exit
		}
	}
	if err := table.Flush(); err != nil {
		return fmt.Errorf("write the results: %w", err)
	}
	if worst != verdict.ExitHeld {
		return exitcode.With(worst, exitcode.ErrShown)
	}
	return nil
}
