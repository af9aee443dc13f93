package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/suite"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/scenarios"
)

func newRunCommand() *cobra.Command {
	var f suite.Options
	cmd := &cobra.Command{
		Use:   "run [TARGET.yaml] [SCENARIO…]",
		Short: "Test a server under load and faults",
		Long: `Run starts the server under test with a PostgreSQL database, runs scenarios against it, and checks the rows in the database afterwards.

TARGET.yaml describes your own server (idemstorm help target-file). A file named idemstorm.yaml is found automatically.
In a folder without a target file, or with --bundled, the bundled order server is tested.
A SCENARIO is the name of a built-in scenario (see "idemstorm scenarios list") or a YAML file.
Without a SCENARIO or a suite, run uses every scenario that the target file has enough information for.
A scenario of a suite that the target file cannot serve is inconclusive.
Built-in scenarios send load to every route that has a key, also from a recording or from saved clicks. A route that gets none is inconclusive.

--p99 and --max-errors set limits for each scenario (idemstorm help ci). They leave out the delays and errors that the scenario's faults
cause. A scenario that has too few requests for a limit first sends more. A run that --stop-at-gate has ended never passes.

Exit codes: 0 passed; 1 failed; 2 a mistake in the command or a file; 3 the server or its database did not start or could not be reached;
4 a limit on latency or errors was exceeded; 5 no violation found, but a check could not finish.`,
		Example: `  idemstorm run my-service.yaml
  idemstorm run race storm my-service.yaml
  idemstorm run duplicate-key-race
  idemstorm run --suite quick --out runs/nightly --junit junit.xml
  idemstorm run --suite quick --p99 250ms --max-errors 1% --baseline runs/main
  idemstorm run --suite quick --p99 250ms --rate 200
  idemstorm run --suite quick --bundled
  idemstorm run body-mismatch --variant no-body-hash
  idemstorm run my-scenario.yaml --dsn postgres://localhost/postgres --seed 7`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return suite.Run(cmd.Context(), cmd.OutOrStdout(), f, args)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Suite, "suite", "", "run all built-in scenarios of a suite: quick, race, crash, outage, luck, full, target (default: the named scenarios)")
	flags.BoolVar(&f.Bundled, "bundled", false, "test the bundled order server, even if there is a target file")
	flags.StringVar(&f.Baseline, "baseline", "", "print the differences from the earlier runs in this directory, also in the reports; they do not change the exit code (default: none)")
	flags.StringArrayVar(&f.Routes, "route", nil, "send load only to this route or endpoint; can be repeated (default: all that have a key)")
	addGateFlags(cmd, &f.Gates)
	flags.StringVar(&f.Variant, "variant", "", "run a broken variant of the bundled server, see idemstorm zoo list (default: the correct server)")
	flags.StringVar(&f.Strategy, "strategy", "", "how the bundled server reserves a key (default: set by the scenario): "+strings.Join(contract.StrategyNames(), ", "))
	flags.StringVar(&f.DSN, "dsn", "", "use this PostgreSQL server, in a new database (default: a throwaway server)")
	flags.StringVar(&f.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	flags.StringVar(&f.Out, "out", "", "directory for the results (default runs/TIME)")
	flags.StringVar(&f.JUnit, "junit", "", "also write JUnit results of all scenarios to this file (default: only to the directory of the results)")
	flags.StringVar(&f.Metrics, "metrics", "", "write the results to this file as Prometheus metrics for node_exporter's textfile collector (default: none)")
	flags.IntVar(&f.Replicas, "replicas", 0, "number of server processes (default: set by the scenario)")
	flags.Uint64Var(&f.Seed, "seed", 0, "the same seed sends the same requests (default: random, and printed)")
	flags.StringVar(&f.Plan, "plan", "", "fail if the seed produces other requests than before; the value is the beginning of their digest, as in the command of a report (default: any requests)")
	flags.Func("pace", "fit the scenarios to this `speed` of the service, as in the command of a report, or none (default: measured)", func(text string) error {
		pace, err := scenarios.ParsePace(text)
		f.Pace = &pace
		return err
	})
	flags.DurationVar(&f.Duration, "duration", 0, "length of phases that send requests at a fixed rate (default: set by the scenario)")
	flags.StringVar(&f.Queue, "queue", "", "let the workers of this PostgreSQL database send the load to a running service, see idemstorm worker (default: this process sends it)")
	flags.StringVar(&f.Share, "shard", "", "send only this share of the load to a running service, such as 2/4 for share 2 of 4; then use idemstorm merge. i/4 reads the number from JOB_COMPLETION_INDEX (default: send everything)")
	flags.Float64Var(&f.Arrivals, "rate", 0, "requests per second in phases with a fixed rate, and at the top of a ramp. With --suite and --p99: of the steady traffic that the limit holds for (default: set by the scenario)")
	addTargetFlags(cmd, &f.Selection)
	addStrictFlag(cmd, &f.Strict)
	flags.BoolVar(&f.NoCanary, "no-canary", false, "with --suite: do not first check that a broken server is detected")
	flags.BoolVar(&f.Quiet, "quiet", false, "print only the final verdict")
	flags.BoolVarP(&f.Verbose, "verbose", "v", false, "print every invariant, counterexample and latency (default: a summary)")
	flags.BoolVar(&f.JSON, "json", false, "print one JSON event per line (idemstorm help run-event.json) instead of tables")
	return cmd
}

func addGateFlags(cmd *cobra.Command, g *suite.Gates) {
	flags := cmd.Flags()
	flags.Func("p99", "exit with 4 if the p99 of the requests that no fault disturbs is above this `duration`, such as 250ms (default: no limit)", g.SetP99)
	flags.Func("max-errors", "exit with 4 if more than this `share` of the requests that no fault disturbs gets a 5xx, a 429 or no answer, such as 1% (default: no limit)", g.SetMaxErrors)
	flags.BoolVar(&g.Stop, "stop-at-gate", false, "end the traffic of a scenario as soon as one of its limits can no longer pass")
}
