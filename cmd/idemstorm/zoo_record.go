package main

import (
	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/selftest"
)

func newZooRecordCommand() *cobra.Command {
	var f selftest.RecordOptions
	cmd := &cobra.Command{
		Use:   "record [VARIANT…]",
		Short: "Measure the track record and print it as Markdown",
		Long: `Record runs every variant several times in its scenario, with different seeds. It also runs each with two ordinary clients, to measure how
often they find the bug by luck. This takes long: --journal saves the measurements, and the same command continues after an interruption.

With --list it explores your own services instead, and prints their verdicts, counterexamples and luck rates.`,
		Example: `  idemstorm zoo record --short --runs 2 > track-record.md
  idemstorm zoo record --runs 20 --journal runs/record.jsonl
  idemstorm zoo record --short --list services.yaml > results.md`,
	}
	flags := cmd.Flags()
	flags.Uint64Var(&f.Seed, "seed", 1, "seed of the first run; each further run uses the next")
	flags.IntVar(&f.Runs, "runs", 20, "runs of each variant, each with its own seed")
	flags.IntVar(&f.Parallel, "parallel", 2, "number of variants to run in parallel")
	flags.BoolVar(&f.Short, "short", false, "print one row for each invariant, without luck rates; with --list, no counterexamples")
	flags.StringVar(&f.Journal, "journal", "", "file for the measurements, to continue after an interruption (default: none)")
	flags.StringVar(&f.List, "list", "", "file with your own services, see idemstorm help services.json (default: the bundled variants)")
	flags.IntVar(&f.Attempts, "attempts", 200, "with --list: number of plain concurrent attempts on each broken service, to measure how often they find the bug by luck")
	cmd.RunE = func(cmd *cobra.Command, names []string) error {
		return selftest.Record(cmd.Context(), cmd.OutOrStdout(), f, names)
	}
	return cmd
}
