package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/compare"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func newCompareCommand() *cobra.Command {
	var f compare.Options
	cmd := &cobra.Command{
		Use:   "compare BEFORE AFTER",
		Short: "Show what got better or worse between two runs or benchmarks",
		Long: `Compare checks two run directories, or two directories of runs, again from their files. It shows which invariants changed, and which
latencies differ by more than the noise. A smaller difference is reported as "cannot tell", never as "same".
For two directories of "idemstorm test" it also shows each stage whose result has changed.

For two benchmarks (idemstorm bench claim), compare shows the change in throughput and in the p99 latency of first requests, with the 95 %
interval and the noise of both.

For both, --max-p99-regression and --max-throughput-regression set gates. A gate fails if the change lies beyond its limit and beyond the
noise. For runs, the first takes the place of the rule that any slower latency fails.

Exit codes: 0 nothing got worse, and every gate passed; 1 an invariant is newly violated; 2 a mistake in the command or a file; 4 a latency
got worse or a gate failed; 5 an invariant can no longer be checked, or a gate had too little data.`,
		Example: `  idemstorm compare runs/monday/retry-storm runs/today/retry-storm
  idemstorm compare runs/monday runs/today --out runs/today
  idemstorm compare runs/main-1 runs/branch --same runs/main-2
  idemstorm compare runs/main runs/branch --max-p99-regression 60%
  idemstorm compare bench/before bench/after --max-p99-regression 10% --max-throughput-regression 5%`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			run, others := compare.Runs, []string{"json"}
			why := "applies to benchmarks, but these are runs"
			if slices.ContainsFunc(args, compare.IsBench) {
				run, others = compare.Benchmarks, []string{"out", "noise", "same"}
				why = "applies to runs, but these are benchmarks"
			}
			for _, name := range others {
				if cmd.Flags().Changed(name) {
					return exitcode.With(verdict.ExitUsage, fmt.Errorf("--%s: %s; remove it", name, why))
				}
			}
			if err := f.ParseLimits(); err != nil {
				return exitcode.With(verdict.ExitUsage, err)
			}
			return run(cmd.OutOrStdout(), f, args[0], args[1])
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Out, "out", "", "write compare.html to this directory (default: none)")
	flags.Float64Var(&f.Noise, "noise", verdict.Noise, "smallest difference between two runs to report, as a share: 0.1 is 10 %")
	flags.StringVar(&f.Same, "same", "", "another run of the same server as the first run, or a directory of such runs; the difference from the first run is the noise (default: estimated)")
	flags.StringVar(&f.P99, "max-p99-regression", "", "fail if a p99 of a run, or that of a benchmark's first requests, grew by more than this, such as 10% (default: no gate)")
	flags.StringVar(&f.Throughput, "max-throughput-regression", "", "fail if a run's successes per second, or a strategy's keys per second, fell by more than this, such as 5% (default: no gate)")
	flags.BoolVar(&f.JSON, "json", false, "print the comparison as JSON")
	return cmd
}
