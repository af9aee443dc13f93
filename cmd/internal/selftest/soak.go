package selftest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/trials"
	"github.com/idemstorm/idemstorm/reports/progress"
	"github.com/idemstorm/idemstorm/scenarios"
)

// SoakOptions are the flags of `soak`.
type SoakOptions struct {
	Length   time.Duration
	Runs     int
	Parallel int
	Seed     uint64
	Suite    string
	Out      string

	Quiet, JSON bool
}

// soakSummary prints the runs and counts the false alarms.
type soakSummary struct {
	w                          io.Writer
	flags                      SoakOptions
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
	if t.flags.JSON {
		return json.NewEncoder(t.w).Encode(map[string]any{
			"run": t.runs, "scenario": d.Scenario.Name, "seed": d.Seed, "replicas": s.Replicas, "isolation": s.Isolation, "strategy": s.Strategy,
			"operations": d.Run.Counts.Operations, "exit": exit, "violated": d.Violated, "doubts": d.Run.Verdict.Doubts,
		})
	}
	if t.flags.Quiet && exit != verdict.ExitViolated {
		return nil
	}
	_, err := fmt.Fprintf(t.w, "%5d  %-18s %d replica(s)  %-15s seed %-6d %s\n", t.runs, d.Scenario.Name, s.Replicas, cmp.Or(s.Strategy, s.Isolation), d.Seed, result)
	return err
}

// finish prints the summary. With no false alarm in n runs, the rate is below 3/n with 95 % confidence. err is the error that ended the runs
// early, if any.
func (t *soakSummary) finish(err error) error {
	if t.alarms > 0 { // whatever ended the runs, the alarm is the news
		err = exitcode.Replace(verdict.ExitViolated, cmp.Or(err, exitcode.ErrShown))
	}
	if t.flags.JSON {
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

// Soak runs a suite against the correct server again and again, and counts the false alarms.
func Soak(ctx context.Context, stdout io.Writer, f SoakOptions) error {
	suite, err := scenarios.Suite(f.Suite)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	bar := console.NewProgress(f.Quiet || f.JSON)
	summary := &soakSummary{w: console.ProgressWriter(bar, stdout), flags: f, bar: bar}
	server, err := targetfile.OrderServer()
	if err != nil {
		return err
	}
	err = withRunner(ctx, f.Out, f.Parallel, testbed.PostgresOptions{}, func(runner *trials.Runner) error {
		bar.Phase("soak", int64(f.Runs))
		defer bar.Done()
		return runner.Soak(ctx, trials.Soak{Target: server, Suite: suite, For: f.Length, Runs: f.Runs, Seed: f.Seed}, summary.add)
	})
	summary.w = stdout
	return summary.finish(err)
}
