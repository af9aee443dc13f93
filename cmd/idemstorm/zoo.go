package main

import (
	"runtime"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/selftest"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
)

func newZooCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "zoo",
		Short: "List known bugs, and test that Idemstorm finds them",
		Long: `The zoo holds broken variants of the bundled server. Each has one common mistake. You can trust a passed test only if
Idemstorm finds all of these mistakes, every time.`,
		Example: `  idemstorm zoo list
  idemstorm zoo run --runs 20
  idemstorm zoo explore`,
	}

	var asJSON bool
	list := &cobra.Command{
		Use:   "list",
		Short: "List the broken variants",
		Long: `List prints each variant with the invariant that it breaks, the scenario that detects it, and the mistake behind it. With --json it adds
the class, a public example, and the command with which the explorer finds the bug.`,
		Example: `  idemstorm zoo list
  idemstorm zoo list --json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return selftest.ListVariants(cmd.OutOrStdout(), asJSON)
		},
	}
	list.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per variant")
	cmd.AddCommand(list, newZooRunCommand(), newZooExploreCommand(), newZooRecordCommand())
	return cmd
}

func newZooRunCommand() *cobra.Command {
	var f selftest.ZooOptions
	cmd := &cobra.Command{
		Use:    "run [VARIANT…]",
		PreRun: announceSelfTest,
		Short:  "Check that the scenarios detect every broken variant",
		Long: `Run tests all variants, or the named ones, with the scenarios that must detect them. It prints the violated invariant, and the number of
operations and the time until the violation.

With --list it tests your own services instead. A correct one must pass, and a broken one must violate the invariant that the list expects. The
arguments are then names in the list.

Exit codes: 0 every variant broke its invariant; 1 a variant was not detected, or a correct service failed; 2 a mistake in the command or a
file; 3 a server or its database did not start; 5 interrupted, or a correct service could not be checked.`,
		Example: `  idemstorm zoo run
  idemstorm zoo run select-then-insert no-fence --runs 20
  idemstorm zoo run --json --seed 7
  idemstorm zoo run --list services.yaml --runs 5`,
	}
	flags := cmd.Flags()
	flags.Uint64Var(&f.Seed, "seed", 1, "seed of the first run; each further run uses the next")
	flags.IntVar(&f.Runs, "runs", 1, "runs of each variant, each with its own seed")
	flags.IntVar(&f.Parallel, "parallel", runtime.NumCPU(), "number of variants to run in parallel")
	flags.Lookup("parallel").DefValue = "the number of cores" // the same help on every machine
	flags.BoolVar(&f.All, "all", false, "run every variant in every scenario")
	flags.BoolVar(&f.JSON, "json", false, "print one JSON object per run")
	flags.BoolVar(&f.Quiet, "quiet", false, "show no progress, and print only undetected variants and the summary")
	flags.StringVar(&f.DSN, "dsn", "", "use this PostgreSQL server (default: a throwaway server)")
	flags.StringVar(&f.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	flags.StringVar(&f.Target, "target", "", "use this target file for the bundled server, to see how many bugs its evidence shows (default: the bundled file)")
	flags.StringVar(&f.List, "list", "", "file with your own services and the invariants that they must violate, see idemstorm help services.json (default: the bundled variants)")
	flags.StringVar(&f.Out, "out", "", "directory for the runs of undetected variants (default: none)")
	cmd.RunE = func(cmd *cobra.Command, names []string) error {
		return selftest.Zoo(cmd.Context(), cmd.OutOrStdout(), f, names)
	}
	return cmd
}

// announceSelfTest runs before the commands that test Idemstorm itself. Their standard output is a table.
func announceSelfTest(cmd *cobra.Command, _ []string) {
	if given := cmd.Flags().Changed; !given("list") {
		targetfile.AnnounceBundled(cmd.ErrOrStderr(), true, given("quiet") || given("json"))
	}
}
