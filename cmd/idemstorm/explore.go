package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/queue"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/harness/workers"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/progress"
)

// exploreFlags are the flags of `explore`.
type exploreFlags struct {
	target      string // a target file; "" is the bundled order server
	opts        harness.ExploreOptions
	search      explore.Options
	requests    string // a number, or the endpoints of requests that run together
	keys        string
	allPairs    bool
	replicas    int
	noReduction bool
	replay      string
	crashPoints bool
	crash       harness.CrashOptions
	export      string // takes the counterexample as a test
	out         string
	queue       string // whose workers play the schedules
	workers     int    // on this machine
	json, quiet bool
	show        *progress.Progress
	command     string // repeats the exploration
}

func newExploreCommand() *cobra.Command {
	var f exploreFlags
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
			named := targetFlags{file: f.target}
			if rest, err := named.takeArgument(args); err != nil || len(rest) > 0 {
				return exitWith(exitUsage, cmp.Or(err, fmt.Errorf("%s is no target file (idemstorm help target-file)", strings.Join(rest, ""))))
			}
			if f.replay+f.opts.Variant+f.opts.Strategy == "" {
				named.takeDefault()
			}
			if named.file != f.target {
				if err := cmd.Flags().Set("target", named.file); err != nil { // the command that repeats the exploration names it
					return err
				}
			}
			return runExplore(cmd.Context(), cmd.OutOrStdout(), f, cmd)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.target, "target", "", "target file of the server to explore, see idemstorm help target-file (default: idemstorm.yaml, else the bundled server)")
	flags.StringVar(&f.opts.Variant, "variant", "", "explore this broken variant of the bundled server (default: the correct server)")
	flags.StringVar(&f.opts.Strategy, "strategy", "", "how the bundled server reserves a key (default: the first): "+strings.Join(contract.StrategyNames(), ", "))
	flags.StringVar(&f.opts.Case, "case", "duplicates", "what the concurrent requests are: "+strings.Join(caseNames(), ", "))
	flags.StringVar(&f.opts.Endpoint, "route", "", "endpoint of the requests (default: the main one in the target file)")
	flags.StringVar(&f.requests, "requests", "", "number of concurrent requests, or their endpoints, such as refund,capture (default 2; 1 for the cases with a command, such as cleanup)")
	flags.StringVar(&f.keys, "keys", "", "idempotency keys of requests to named endpoints: different, same or none (default different)")
	flags.BoolVar(&f.allPairs, "all-pairs", false, "explore every pair of the target's endpoints, and rank the violations by damage")
	flags.StringVar(&f.opts.Isolation, "isolation", "", "read committed, repeatable read or serializable (default: set by the database)")
	flags.IntVar(&f.replicas, "replicas", 0, "1 sends all requests to one server process (default: one process for each request)")
	flags.BoolVar(&f.opts.Params, "params", false, "show bound parameters; they may contain secrets")
	flags.DurationVar(&f.opts.Quiet, "quiet-after", 2*time.Second, "let the other requests continue if a request sends no statement for this long")
	flags.StringVar(&f.opts.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	flags.IntVar(&f.search.Preemptions, "preemptions", explore.Rising, "maximum number of preemptions (switches away from a request that could continue); -1: no limit; -2: first 0, then more, until the time is over")
	flags.IntVar(&f.search.Random, "random", 0, "run this many random schedules instead, for three and more requests (default: 0, every order)")
	flags.Uint64Var(&f.search.Seed, "seed", 1, "with --random: seed of the schedules")
	flags.IntVar(&f.search.Schedules, "schedules", 0, "stop after this many schedules (default 200,000)")
	flags.DurationVar(&f.search.Time, "time", 0, "stop after this time (default 2m; 10m with --preemptions, none with --crash-points)")
	flags.BoolVar(&f.search.KeepGoing, "all", false, "continue after the first violation, to see every outcome")
	flags.BoolVar(&f.noReduction, "no-reduction", false, "run every order, also those that must have the same result as another one")
	flags.StringVar(&f.replay, "replay", "", "run the schedule in this file again, and nothing else (default: run all schedules)")
	flags.StringVar(&f.export, "export", "", "write the violating schedule as a regression test: FILE.json for --replay, or FILE_test.go (default: none)")
	flags.BoolVar(&f.crashPoints, "crash-points", false, "inject a failure at every statement of one request, instead of changing the order")
	flags.StringSliceVar(&f.crash.Faults, "fault", nil, "with --crash-points: inject only these faults (default: all except hang, which is slow)")
	flags.BoolVar(&f.crash.Cross, "cross", false, "with --crash-points: inject the failure while a duplicate is in progress")
	flags.BoolVar(&f.crash.Replayed, "replayed", false, "with --crash-points: inject the failure into a duplicate of a completed request")
	flags.StringVar(&f.out, "out", "", "directory for report.html, result.json and schedule.json (default: none)")
	flags.IntVar(&f.workers, "workers", 0, "share the schedules among this many processes, each with servers of its own (default: this process runs them all)")
	flags.StringVar(&f.queue, "queue", "", "share the schedules among the workers of this PostgreSQL database, see idemstorm worker (default: none)")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON")
	flags.BoolVar(&f.quiet, "quiet", false, "show no progress, and print the result in one line")
	return cmd
}

// complete sets the options that depend on other flags, and checks them.
func (f *exploreFlags) complete(cmd *cobra.Command) error {
	if f.replicas != 0 && f.replicas != 1 {
		return fmt.Errorf("--replicas %d: use 1 for one server process, or 0 for one process for each request", f.replicas)
	}
	if f.replay != "" && f.out != "" {
		return errors.New("--out: a replay produces no new result; remove --out")
	}
	if strings.HasSuffix(f.export, ".go") && f.target == "" {
		return errors.New("--export: a Go test starts the service of a target file; add the target file, or write a .json file")
	}
	if err := f.checkShared(); err != nil {
		return err
	}
	named := targetFlags{file: f.target}
	if err := named.load(); err != nil {
		return err
	}
	f.opts.Target, f.opts.OneProcess = named.target, f.replicas == 1
	if err := f.takeRequests(cmd); err != nil {
		return err
	}
	f.command, f.opts.FactsDir = commandAgain(cmd), f.out
	f.search.Reduce, f.search.Symmetry = !f.noReduction, !f.noReduction
	if f.crashPoints {
		f.opts = f.opts.WithCrashLimits()
	}
	return errors.Join(f.opts.Validate(), f.crash.Validate())
}

// checkShared refuses what only one machine can do.
func (f *exploreFlags) checkShared() error {
	how := "--queue"
	switch {
	case f.workers < 0:
		return fmt.Errorf("--workers %d: use a positive number", f.workers)
	case f.workers > 0 && f.queue != "":
		return errors.New("--workers: it starts a queue of its own; remove --queue, or start idemstorm worker")
	case f.workers > 0:
		how = "--workers"
	case f.queue == "":
		return nil
	}
	for name, given := range map[string]bool{"--random": f.search.Random > 0, "--replay": f.replay != "", "--crash-points": f.crashPoints, "--all-pairs": f.allPairs} {
		if given {
			return fmt.Errorf("%s: it runs in one process; remove %s", name, how)
		}
	}
	return nil
}

func runExplore(ctx context.Context, w io.Writer, f exploreFlags, cmd *cobra.Command) error {
	var saved *schedule.Schedule
	if f.replay != "" {
		var err error
		if saved, err = schedule.Load(f.replay); err != nil {
			return exitWith(exitUsage, err)
		}
		f.target = cmp.Or(f.target, harness.TargetOf(saved, f.replay))
		if saved.Setup["target"] != "" { // the schedule may be saved again, in another directory
			if saved.Setup["target"], err = filepath.Abs(f.target); err != nil {
				return err
			}
		}
	}
	if err := f.complete(cmd); err != nil {
		return exitWith(exitUsage, err)
	}
	tidy, err := makeResultsDir(f.out, f.opts.Target)
	if err != nil {
		return err
	}
	defer tidy()
	if saved != nil {
		f.opts = f.opts.FromSetup(saved.Setup)
	}
	if f.target == "" {
		announceBundled(w, f.replay+f.opts.Variant+f.opts.Strategy != "", f.quiet || f.json)
	}
	f.show = newProgress(f.quiet || f.json)
	f.show.Phase("start", 0)
	if f.workers > 0 || f.queue != "" {
		code, err := exploreOrders(ctx, w, f.exploreShared, f)
		if err == nil && code != 0 {
			err = errShown
		}
		return exitWith(cmp.Or(code, exitUnreachable), err)
	}
	x, clean, err := harness.OpenTemporaryExploration(ctx, f.opts)
	f.show.Done()
	if err != nil {
		return stoppedOr(ctx, exitWith(exitUnreachable, err))
	}
	code, err := 0, error(nil)
	switch {
	case saved != nil:
		code, err = replaySchedule(ctx, w, x, saved, f)
	case f.crashPoints:
		code, err = exploreCrashes(ctx, w, x, f)
	case f.allPairs:
		code, err = explorePairs(ctx, w, x, f)
	default:
		f.show.Phase("orders", 0)
		code, err = exploreOrders(ctx, w, func(ctx context.Context, search explore.Options) (schedule.Result, error) {
			return exploreInTime(ctx, x, search)
		}, f)
	}
	if err := errors.Join(err, clean()); err != nil {
		return stoppedOr(ctx, exitWith(exitUnreachable, err))
	}
	if code != 0 {
		return exitWith(code, errShown)
	}
	return nil
}

// lastSchedule is how long after --time the schedule under way may still take.
const lastSchedule = 8 * time.Second

// exploreInTime searches, and then goes on with one process, unless --time has ended the search without a verdict.
func exploreInTime(ctx context.Context, x *harness.Exploration, search explore.Options) (schedule.Result, error) {
	limited := ctx
	if search.Time > 0 {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, search.Time+lastSchedule)
		defer cancel()
	}
	result, err := x.Explore(limited, search)
	switch {
	case limited.Err() != nil && ctx.Err() == nil:
		result.Open, result.Complete = schedule.AddNew(result.Open, explore.StoppedAt(search.Time)), false
		return result, nil
	case err != nil:
		return result, err
	case search.Time > 0 && result.Took > search.Time && result.Exit() == verdict.ExitInconclusive:
		return result, nil
	}
	return x.Further(ctx, search, result)
}

// exploreShared explores with other processes.
func (f exploreFlags) exploreShared(ctx context.Context, search explore.Options) (result schedule.Result, err error) {
	if f.out != "" { // the facts stay with the workers, and those of an earlier exploration do not belong to this result
		if err := os.RemoveAll(filepath.Join(f.out, harness.FileFacts)); err != nil {
			return result, err
		}
	}
	f.show.Phase("wait for a worker", 0)
	if f.workers > 0 {
		command := func(dsn string) []string {
			args := []string{"worker", "--queue", dsn, "--pg-bin", f.opts.BinDir}
			if f.target != "" {
				args = append(args, "--target", f.target)
			}
			return args
		}
		running, fail := context.WithCancelCause(ctx)
		defer fail(nil)
		local, failed := queue.StartLocal(running, f.workers, f.opts.BinDir, command, fail)
		if failed != nil {
			return result, failed
		}
		defer func() { err = errors.Join(err, local.Close()) }()
		ctx, f.queue = running, local.DSN
	}
	return workers.Explore(ctx, f.queue, f.opts, search, func() { f.show.Phase("orders", 0) })
}

// exploreOrders explores, and shows the result.
func exploreOrders(ctx context.Context, w io.Writer, search func(context.Context, explore.Options) (schedule.Result, error), f exploreFlags) (code int, err error) {
	shown := 0
	f.search.Progress = func(p explore.Progress) {
		played := p.Schedules + p.Redundant
		f.show.Add(int64(played - shown))
		shown = played
	}
	result, err := search(ctx, f.search)
	f.show.Done()
	if err != nil && !errors.Is(err, context.Canceled) {
		return 0, err
	}
	if ctx.Err() != nil && result.Exit() == 0 { // perhaps while one process got all requests
		result.Open, result.Complete = schedule.AddNew(result.Open, "interrupted"), false
	}
	result = harness.Redact(f.opts.Target, result)
	result.Command = f.command
	var saved error
	if f.out != "" {
		if result.Schedule != nil {
			result.Reproduce = "idemstorm explore --replay " + harness.Quote(filepath.Join(f.out, reports.ScheduleFile))
		}
		saved = reports.SaveExploration(f.out, result)
	}
	if f.export != "" && result.Schedule != nil {
		saved = errors.Join(saved, exportSchedule(f.export, result.Schedule))
	}
	saved = errors.Join(saved, f.writeAlerts(reports.ExplorationAlerts(f.target, result)))
	code = result.Exit()

	switch {
	case f.json:
		return code, errors.Join(saved, printJSON(w, result))
	case f.quiet:
		_, err := fmt.Fprintln(w, result.Sentence())
		return code, errors.Join(saved, err)
	}
	if err := writeOrders(w, result); err != nil {
		return code, errors.Join(saved, err)
	}
	if f.export != "" && result.Schedule != nil {
		fmt.Fprintf(w, "\nRegression test: %s\n", f.export)
	}
	if result.Reproduce != "" {
		fmt.Fprintf(w, "\nRun it again: %s\n", result.Reproduce)
	} else if result.Schedule != nil {
		fmt.Fprintf(w, "\nRun it again, and save a report: %s --out found\n", f.command)
	}
	if code == 0 && f.target != "" && len(f.opts.Together) == 0 && f.opts.Case == harness.Cases[0].Name {
		name := f.opts.Target.AllEndpoints()[0].Name()
		fmt.Fprintf(w, "\nNext, test a failure at every statement: %[1]s --crash-points\nRun two requests with different keys at once: %[1]s --requests %[2]s,%[2]s\n", f.command, name)
		if f.opts.Target.LockLifetime != "" {
			fmt.Fprintf(w, "Not tested: a request that takes longer than its lock lives. To test it: idemstorm run stalled-worker %s\n", f.target)
		}
	}
	return code, errors.Join(saved, printReportPath(w, f.out))
}

func exploreCrashes(ctx context.Context, w io.Writer, x *harness.Exploration, f exploreFlags) (code int, err error) {
	f.show.Phase("learn the statements", 0)
	total := 0
	f.crash.Progress = func(done, of int) {
		if of != total { // it grows when the points of a job are found
			total = of
			f.show.Phase("crash points", int64(of))
			f.show.Add(int64(done - 1))
		}
		f.show.Add(1)
	}
	if f.search.Time > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, f.search.Time)
		defer cancel()
		ctx, f.crash.Every = testbed.WithPromptEnd(ctx), true
	}
	result, err := x.Crash(ctx, f.crash)
	f.show.Done()
	if err != nil {
		return 0, err
	}
	result = harness.Redact(f.opts.Target, result)
	result.Command = f.command
	if f.out != "" {
		if err = reports.SaveResult(f.out, result); err == nil {
			err = reports.SaveCrashHTML(f.out, result)
		}
	}
	err = errors.Join(err, f.writeAlerts(reports.CrashAlerts(f.target, result)))
	switch {
	case f.json:
		return result.Exit(), errors.Join(err, printJSON(w, result))
	case f.quiet:
		_, printed := fmt.Fprintln(w, result.Sentence())
		return result.Exit(), errors.Join(err, printed)
	}
	return result.Exit(), errors.Join(err, reports.WriteCrashes(w, result), printReportPath(w, f.out))
}

// writeAlerts saves alerts for code scanning beside the report, and shows them on GitHub's pages.
func (f exploreFlags) writeAlerts(alerts []reports.Alert) error {
	if f.out == "" {
		return showAlerts(alerts)
	}
	return errors.Join(reports.SaveSARIF(f.out, "explore", alerts), showAlerts(alerts))
}

func printReportPath(w io.Writer, dir string) error {
	if dir == "" {
		return nil
	}
	_, err := fmt.Fprintf(w, "\nReport: %s\n", filepath.Join(dir, reports.HTMLFile))
	return err
}

// replaySchedule runs a saved schedule again, or the orders around it if the server sends other statements now.
func replaySchedule(ctx context.Context, w io.Writer, x *harness.Exploration, s *schedule.Schedule, f exploreFlags) (code int, err error) {
	again, err := x.Replay(ctx, s)
	again = harness.Redact(f.opts.Target, again)
	switch {
	case err != nil:
		return 0, err
	case f.json && again.Around != nil:
		err = printJSON(w, again.Around)
	case f.json:
		err = printJSON(w, again.Schedule)
	default:
		err = reports.WriteReplay(w, again.Schedule, again.Changed, again.Around)
	}
	return again.Exit(), err
}
