package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/benchmark"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func newBenchClaimCommand() *cobra.Command {
	var f benchmark.ClaimOptions
	cmd := &cobra.Command{
		Use:   "claim",
		Short: "Measure what idempotency costs your service, or compare the bundled claim strategies",
		Long: `With --target, bench claim measures your service: the latency of first requests, replays, concurrent duplicates and requests without a key,
the time of each statement with the claim marked, lock waits, a storm on one key, and the highest rate that meets a p99. With --baseline, two
target files take turns, and a regression fails. Second executions are counted after each stage.

Without --target, it compares the claim strategies of the bundled server: the time to win a key and to learn that it is taken, and then whole
requests. With one request a key, it compares the first strategy with the unprotected server and with pgbench.

A difference within the measured noise is not reported as better or worse. See idemstorm help guides/bench.

Exit codes: 0 measured; 1 a key was executed twice; 2 a mistake in the command or a file; 3 the server or its database did not start or could
not be reached; 4 slower than the baseline; 5 interrupted, or a check could not decide.`,
		Example: `  idemstorm bench claim --target idemstorm.yaml
  idemstorm bench claim --target idemstorm.yaml --p99 50ms --only rate
  idemstorm bench claim --target branch/idemstorm.yaml --baseline main/idemstorm.yaml --max-regression 10%
  idemstorm bench claim --strategies insert-first,redis --clients 32 --duplicates 8 --handler 100ms --duration 2s
  idemstorm bench claim --grid full --out runs/claim-full
  idemstorm compare runs/before runs/after --max-p99-regression 10%`,
		Args: cobra.NoArgs,
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Grid, "grid", "quick", "set of measurements: quick (a few minutes) or full (hours); --strategies, --clients, --duplicates, --handler and --sync-commit replace parts of it")
	flags.StringSliceVar(&f.Filter.Strategies, "strategies", nil, "claim strategies; the others are compared with the first (default: all of "+strings.Join(contract.StrategyNames(), ", ")+")")
	flags.IntSliceVar(&f.Filter.Clients, "clients", nil, "concurrent clients, each with one key at a time (default: from the grid)")
	flags.IntSliceVar(&f.Filter.Duplicates, "duplicates", nil, "simultaneous requests for each key (default: from the grid; 4 with --target)")
	flags.DurationSliceVar(&f.Filter.Handler, "handler", nil, "delay of the server's handler before its transaction (default: from the grid)")
	flags.Lookup("handler").DefValue = "" // pflag would add (default [])
	flags.StringSliceVar(&f.Filter.SyncCommit, "sync-commit", nil, "PostgreSQL's synchronous_commit: on, off (default: from the grid)")
	flags.IntVar(&f.Bundled.Runs, "runs", 10, fmt.Sprintf("measurements of each combination, or rounds with --target (then 20); a confidence interval needs %d", bench.LeastRuns))
	flags.DurationVar(&f.Bundled.Measure, "duration", 0, "approximate length of one measurement (default 500ms, or longer to get the samples for p99; full: 2s)")
	flags.DurationVar(&f.Bundled.Warm, "warm-up", 250*time.Millisecond, "warm-up before each measurement")
	flags.IntVar(&f.Bundled.Pool, "pool", 32, "connections in each of the server's two pools")
	flags.BoolVar(&f.NoFloor, "no-pgbench", false, "do not measure pgbench")
	flags.Uint64Var(&f.Bundled.Seed, "seed", 0, "seed of the order and of all keys (default: random)")
	flags.StringVar(&f.Bundled.DSN, "dsn", "", "use this PostgreSQL server, in new databases (default: a throwaway server)")
	flags.StringVar(&f.Bundled.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	flags.StringVar(&f.Out, "out", "", "directory for the results (default runs/TIME-bench)")
	flags.BoolVar(&f.Quiet, "quiet", false, "print no progress and no tables")
	addServiceFlags(cmd, &f.Service)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := checkBenchMode(cmd); err != nil {
			return exitcode.With(verdict.ExitUsage, err)
		}
		f.Given = flags.Changed
		return f.Run(cmd.Context(), cmd.OutOrStdout(), cmd.ErrOrStderr())
	}
	return cmd
}

// The flags that apply to one way of measuring only.
var (
	serviceOnly = []string{"baseline", "max-regression", "time", "route", "only", "rate", "p99", "i-own-this-target", "max-rate", "max-total"}
	bundledOnly = []string{"grid", "strategies", "clients", "handler", "sync-commit", "duration", "warm-up", "pool", "no-pgbench"}
)

// addServiceFlags adds the flags for measuring a target file.
func addServiceFlags(cmd *cobra.Command, f *benchmark.ServiceOptions) {
	flags, o := cmd.Flags(), &f.Stages
	flags.StringVar(&f.File, "target", "", "target file of the service to measure, see idemstorm help target-file (default: the bundled strategies)")
	flags.StringVar(&f.Baseline, "baseline", "", "a second target file, which takes turns with --target and is compared with it (default: none)")
	flags.StringVar(&f.Regression, "max-regression", "10%", "with --baseline: fail if the typical latency of first requests or replays is higher by more than this")
	flags.DurationVar(&o.Time, "time", 2*time.Minute, "with --target: time for the first route; each further one takes a third of it")
	flags.StringArrayVar(&f.Routes, "route", nil, "with --target: measure only this route; may be repeated (default: all that have a key)")
	flags.StringSliceVar(&o.Only, "only", nil, "with --target: run only these of the stages latency, statements, storm, rate (default: all; with --baseline the first two)")
	flags.Float64Var(&o.Rate, "rate", 0, "with --target: requests per second while latency is measured (default: less than half of what the service can do, at most 200)")
	flags.DurationVar(&o.P99, "p99", 0, "with --target: find the highest rate whose p99 is within this (default: about ten times the median)")
	addOwnHostsFlag(cmd, &f.Selection)
	addUnguardedFlag(cmd)
	flags.Float64Var(&f.Rate, "max-rate", remoteRate, "maximum requests per second to a target on another host")
	flags.Int64Var(&f.Total, "max-total", remoteTotal, "maximum requests to a target on another host")
}

// checkBenchMode refuses flags that would have no effect.
func checkBenchMode(cmd *cobra.Command) error {
	given := cmd.Flags().Changed
	refused, why := serviceOnly, "needs --target"
	if given("target") {
		refused, why = bundledOnly, "applies to the bundled strategies, and not to --target; remove it"
	}
	if i := slices.IndexFunc(refused, given); i >= 0 {
		return fmt.Errorf("--%s: %s", refused[i], why)
	}
	if given("max-regression") && !given("baseline") {
		return errors.New("--max-regression: needs --baseline")
	}
	return nil
}
