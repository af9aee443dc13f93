package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/progress"
	"github.com/idemstorm/idemstorm/scenarios"
)

// soakFlags are the flags of `soak`.
type soakFlags struct {
	length   time.Duration
	runs     int
	parallel int
	seed     uint64
	suite    string
	out      string

	quiet, json bool
}

func newSoakCommand() *cobra.Command {
	var f soakFlags
	cmd := &cobra.Command{
		Use:    "soak",
		PreRun: announceSelfTest,
		Short:  "Soak-test correct servers to catch false positives",
		Long: `Soak runs a suite against the correct bundled server again and again: with 1, 2 and 4 replicas, every isolation level, every claim strategy,
and a new seed each time. Any violation is a false alarm.

Soak prints the number of runs, operations and false alarms, and the 95 % upper bound on the rate of false alarms (rule of three). The
directory of --out keeps the runs with a false alarm.

Exit codes: 0 no false alarm; 1 a false alarm, also if soak was interrupted afterwards; 2 a mistake in the command; 3 a server or its database did not
start; 5 interrupted without a false alarm.`,
		Example: `  idemstorm soak --for 10m
  idemstorm soak --runs 200 --out runs/soak`,
		Args: cobra.NoArgs,
	}
	flags := cmd.Flags()
	flags.DurationVar(&f.length, "for", 10*time.Minute, "start new runs for this time")
	flags.IntVar(&f.runs, "runs", 0, "stop after this many runs (default: limited by --for only)")
	flags.IntVar(&f.parallel, "parallel", 1, "number of parallel runs")
	flags.Uint64Var(&f.seed, "seed", 1, "seed of the first run; each further run uses the next")
	flags.StringVar(&f.suite, "suite", "full", "suite of scenarios to run")
	flags.StringVar(&f.out, "out", "runs/soak", "directory for the runs with a false alarm")
	flags.BoolVar(&f.quiet, "quiet", false, "show no progress, and print only false alarms and the summary")
	flags.BoolVar(&f.json, "json", false, "print one JSON object for each run, and one for the summary")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		ctx, stdout := cmd.Context(), cmd.OutOrStdout()
		suite, err := scenarios.Suite(f.suite)
		if err != nil {
			return exitWith(verdict.ExitUsage, err)
		}
		bar := newProgress(f.quiet || f.json)
		summary := &soakSummary{w: progressWriter(bar, stdout), flags: f, bar: bar}
		server, err := orderServer()
		if err != nil {
			return err
		}
		err = withRunner(ctx, f.out, f.parallel, testbed.PostgresOptions{}, func(runner *trials.Runner) error {
			bar.Phase("soak", int64(f.runs))
			defer bar.Done()
			return runner.Soak(ctx, trials.Soak{Target: server, Suite: suite, For: f.length, Runs: f.runs, Seed: f.seed}, summary.add)
		})
		summary.w = stdout
		return summary.finish(err)
	}
	return cmd
}

// soakSummary prints the runs and counts the false alarms.
type soakSummary struct {
	w                          io.Writer
	flags                      soakFlags
	bar                        *progress.Progress
	runs, alarms, inconclusive int
	operations                 int64
}

func (t *soakSummary) add(d trials.Result) error {
	t.runs++
	t.bar.Add(1)
	t.operations += d.Run.Counts.Operations
	exit, result := d.Run.Verdict.Exit(), "passed"
	switch exit {
	case verdict.ExitViolated:
		t.alarms++
		result = fmt.Sprintf("FALSE ALARM %v", d.Violated)
	case verdict.ExitInconclusive:
		t.inconclusive++
		result = fmt.Sprintf("inconclusive %v", d.Run.Verdict.Doubts)
	}
	s := d.Scenario.Subject
	if t.flags.json {
		return json.NewEncoder(t.w).Encode(map[string]any{
			"run": t.runs, "scenario": d.Scenario.Name, "seed": d.Seed, "replicas": s.Replicas, "isolation": s.Isolation, "strategy": s.Strategy,
			"operations": d.Run.Counts.Operations, "exit": exit, "violated": d.Violated, "doubts": d.Run.Verdict.Doubts,
		})
	}
	if t.flags.quiet && exit != verdict.ExitViolated {
		return nil
	}
	_, err := fmt.Fprintf(t.w, "%5d  %-18s %d replica(s)  %-15s seed %-6d %s\n", t.runs, d.Scenario.Name, s.Replicas, cmp.Or(s.Strategy, s.Isolation), d.Seed, result)
	return err
}

// finish prints the summary. With no false alarm in n runs, the rate is below 3/n with 95 % confidence. err is the error that ended the runs
// early, if any.
func (t *soakSummary) finish(err error) error {
	if t.alarms > 0 { // whatever ended the runs, the alarm is the news
		err = &exitError{code: verdict.ExitViolated, err: cmp.Or(err, errShown)}
	}
	if t.flags.json {
		sum := map[string]any{"runs": t.runs, "operations": t.operations, "alarms": t.alarms, "inconclusive": t.inconclusive}
		return cmp.Or(json.NewEncoder(t.w).Encode(sum), err)
	}
	bound := "–"
	if t.runs > 0 && t.alarms == 0 {
		bound = fmt.Sprintf("below %.2g per run, with 95 %% confidence", 3/float64(t.runs))
	}
	fmt.Fprintf(t.w, "\n%d runs, %d operations, %d false alarms, %d inconclusive; rate of false alarms: %s\n", t.runs, t.operations, t.alarms, t.inconclusive, bound)
	return err
}
