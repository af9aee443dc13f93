package main

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"al.essio.dev/pkg/shellescape"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/explorer"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// commandAgain returns the command line that repeats an exploration. It leaves out the flags that only affect the output.
func commandAgain(cmd *cobra.Command) string {
	words := []string{"idemstorm", "explore"}
	for _, name := range []string{
		"target", "bundled", "variant", "case", "route", "requests", "keys", "all-pairs", "isolation", "replicas", "preemptions", "schedules", "time", "all", "no-reduction",
		"quiet-after", "crash-points", "fault", "cross", "replayed", "params",
	} {
		flag := cmd.Flags().Lookup(name)
		value := flag.Value.String()
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		switch {
		case !flag.Changed:
		case value == "true":
			words = append(words, "--"+name)
		case value == "false":
			words = append(words, "--"+name+"=false")
		default:
			words = append(words, "--"+name, shellescape.Quote(value))
		}
	}
	return strings.Join(words, " ")
}

func newExploreCommand() *cobra.Command {
	var f explorer.Options
	cmd := &cobra.Command{
		Use: "explore [TARGET.yaml]", Short: "Run concurrent requests in every order of their SQL statements", Args: cobra.MaximumNArgs(1),
		Long: `Explore holds every SQL statement of concurrent requests between the server and its database, and releases the statements in every order.

Explore begins with the orders that switch rarely between the requests. Then it runs the others, until all have run or the time is over. It
shows a violation as the shortest schedule that it found. With --out it writes report.html with a diagram of that schedule, result.json, and
schedule.json for --replay.

With --requests refund,capture, requests to these endpoints run at the same time. No contract is needed. The answers and all rows must be the
same as if the requests had run one after the other, in some order. --all-pairs tries every pair of endpoints and ranks the violations.

With --crash-points, explore does not change the order. It makes one request fail at each of its statements, in several ways: the connection
is cut before or after the statement, the database returns an error, or the server or PostgreSQL is killed. Then explore retries the request
until it gets a final answer.

With --workers 4, four processes with servers of their own share the schedules. With --queue, workers on other machines share them; start
them with idemstorm worker. The outcomes and the number of schedules stay the same.

With a target file it explores your own server, in any language, on a throwaway database. A file named idemstorm.yaml is found
automatically.

Exit codes: 0 passed; 1 failed; 2 a mistake in the command or a file; 3 the server or its database did not start; 5 no violation found, but
a check could not finish.`,
		Example: `  idemstorm explore --variant select-then-insert --out found
  idemstorm explore --replay found/schedule.json
  idemstorm explore --crash-points --fault cut-before,cut-after
  idemstorm explore orders.yaml
  idemstorm explore shop.yaml --requests refund,capture
  idemstorm explore shop.yaml --all-pairs --out found
  idemstorm explore shop.yaml --requests 3 --workers 8`,
		RunE: func(cmd *cobra.Command, args []string) error {
			named := targetfile.Selection{File: f.Target, Bundled: f.Bundled}
			if rest, err := named.TakeArgument(args); err != nil || len(rest) > 0 {
				return exitcode.With(verdict.ExitUsage, cmp.Or(err, fmt.Errorf("%s is no target file (idemstorm help target-file)", strings.Join(rest, ""))))
			}
			if err := named.Choose(f.AsksForBundled()); err != nil {
				return exitcode.With(verdict.ExitUsage, err)
			}
			if named.File != f.Target {
				if err := cmd.Flags().Set("target", named.File); err != nil { // the command that repeats the exploration names it
					return err
				}
			}
			f.Command, f.Given = commandAgain(cmd), cmd.Flags().Changed
			return explorer.Run(cmd.Context(), cmd.OutOrStdout(), f)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Target, "target", "", "target file of the server to explore, see idemstorm help target-file (default: idemstorm.yaml, else the bundled server)")
	addUnguardedFlag(cmd)
	flags.BoolVar(&f.Bundled, "bundled", false, "explore the bundled order server, even if there is a target file")
	flags.StringVar(&f.Setup.Variant, "variant", "", "explore this broken variant of the bundled server (default: the correct server)")
	flags.StringVar(&f.Setup.Strategy, "strategy", "", "how the bundled server reserves a key (default: the first): "+strings.Join(contract.StrategyNames(), ", "))
	flags.StringVar(&f.Setup.Case, "case", "duplicates", "what the concurrent requests are: "+strings.Join(caseNames(), ", "))
	flags.StringVar(&f.Setup.Endpoint, "route", "", "endpoint of the requests (default: the main one in the target file)")
	flags.StringVar(&f.Requests, "requests", "", "number of concurrent requests, or their endpoints, such as refund,capture (default 2; 1 for the cases with a command, such as cleanup)")
	flags.StringVar(&f.Keys, "keys", "", "idempotency keys of requests to named endpoints: different, same or none (default different)")
	flags.BoolVar(&f.AllPairs, "all-pairs", false, "explore every pair of the target's endpoints, and rank the violations by damage")
	flags.StringVar(&f.Setup.Isolation, "isolation", "", "read committed, repeatable read or serializable (default: set by the database)")
	flags.IntVar(&f.Replicas, "replicas", 0, "1 sends all requests to one server process (default: one process for each request)")
	flags.BoolVar(&f.Setup.Params, "params", false, "show bound parameters; they may contain secrets")
	flags.DurationVar(&f.Setup.Quiet, "quiet-after", 2*time.Second, "let the other requests continue if a request sends no statement for this long")
	flags.StringVar(&f.Setup.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	flags.IntVar(&f.Search.Preemptions, "preemptions", explore.Rising, "maximum number of preemptions (switches away from a request that could continue); -1: no limit; -2: first 0, then more, until the time is over")
	flags.IntVar(&f.Search.Random, "random", 0, "run this many random schedules instead, for three and more requests (default: 0, every order)")
	flags.Uint64Var(&f.Search.Seed, "seed", 1, "with --random: seed of the schedules")
	flags.IntVar(&f.Search.Schedules, "schedules", 0, "stop after this many schedules (default 200,000)")
	flags.DurationVar(&f.Search.Time, "time", 0, "stop after this time (default 2m; 10m with --preemptions, none with --crash-points)")
	flags.BoolVar(&f.Search.KeepGoing, "all", false, "continue after the first violation, to see every outcome")
	flags.BoolVar(&f.NoReduction, "no-reduction", false, "run every order, also those that must have the same result as another one")
	flags.StringVar(&f.Replay, "replay", "", "run the schedule in this file again, and nothing else (default: run all schedules)")
	flags.StringVar(&f.Export, "export", "", "write the violating schedule as a regression test: FILE.json for --replay, or FILE_test.go (default: none)")
	flags.BoolVar(&f.CrashPoints, "crash-points", false, "inject a failure at every statement of one request, instead of changing the order")
	flags.StringSliceVar(&f.Crash.Faults, "fault", nil, "with --crash-points: inject only these faults (default: all except hang, which is slow)")
	flags.BoolVar(&f.Crash.Cross, "cross", false, "with --crash-points: inject the failure while a duplicate is in progress")
	flags.BoolVar(&f.Crash.Replayed, "replayed", false, "with --crash-points: inject the failure into a duplicate of a completed request")
	flags.StringVar(&f.Out, "out", "", "directory for report.html, result.json and schedule.json (default: none)")
	flags.IntVar(&f.Workers, "workers", 0, "share the schedules among this many processes, each with servers of its own (default: this process runs them all)")
	flags.StringVar(&f.Queue, "queue", "", "share the schedules among the workers of this PostgreSQL database, see idemstorm worker (default: none)")
	addStrictFlag(cmd, &f.Strict)
	flags.BoolVar(&f.JSON, "json", false, "print the result as JSON")
	flags.BoolVar(&f.Quiet, "quiet", false, "show no progress, and print the result in one line")
	return cmd
}
