package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/benchmark"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

func newBenchExplorerCommand() *cobra.Command {
	f := benchmark.ExplorerOptions{Strategies: []string{contract.Strategies[0].Name}}
	cmd := &cobra.Command{
		Use:    "explorer",
		PreRun: announceSelfTest,
		Short:  "Measure how many schedules of two duplicates the explorer runs per second",
		Long: `Bench explorer repeatedly explores all orders of two duplicates' statements, and reports how many schedules per second it runs and checks.
cmd/bench/explorer.sh compares this with the same two requests without the explorer, and also measures three duplicates, isolation levels and
crash points.

Exit codes: 0 measured; 1 a schedule broke an invariant; 2 a mistake in the command; 3 the server or its database did not start; 5 not every
schedule was run.`,
		Example: `  idemstorm bench explorer
  idemstorm bench explorer --strategies insert-first,insert-or-read --runs 6`,
		Args: cobra.NoArgs,
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&f.Strategies, "strategies", f.Strategies, "claim strategies to explore")
	flags.IntVar(&f.Runs, "runs", 10, fmt.Sprintf("explorations of each strategy; a confidence interval needs %d", bench.LeastRuns))
	flags.StringVar(&f.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return benchmark.Explorer(cmd.Context(), cmd.OutOrStdout(), f)
	}
	return cmd
}
