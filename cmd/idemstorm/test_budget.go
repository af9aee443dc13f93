package main

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/progress"
)

// The time of a test without --time. The searches for orders have no end of their own, so they share a budget that
// follows from the time of the check. All other stages end by themselves, and get up to mostBudget.
const (
	leastBudget     = 2 * time.Minute
	mostBudget      = 15 * time.Minute
	budgetPerChecks = 40
)

func measuredBudget(check time.Duration) time.Duration {
	return min(max(leastBudget, (budgetPerChecks*check).Round(time.Minute)), mostBudget)
}

// tester runs the stages of one test.
type tester struct {
	testFlags
	stdout   io.Writer
	show     *progress.Progress
	postgres *testbed.Postgres // of the check and the scenarios
	deadline time.Time         // of all stages
	planned  time.Time         // end of the budget; before the deadline, unless --time is given
}

// searchTime is the share of the budget for a search for orders.
func (t *tester) searchTime() time.Duration {
	return min(max(time.Until(t.planned), leastBudget/2), time.Until(t.deadline)) / 3
}

// run runs the stages in their order. The first is the check, and only its error is returned: it ends the test.
func (t *tester) run(ctx context.Context, stages []testStage) (result reports.Combined, failed error) {
	began, stopped := time.Now(), ""
	t.show = newProgress(!term.IsTerminal(int(os.Stderr.Fd()))) // a log gets one line for each stage
	result = reports.Combined{Name: t.target.Name, Target: t.file, Accept: t.target.Accept, Budget: cmp.Or(t.budget, mostBudget)}
	t.deadline = began.Add(result.Budget)
	for i, planned := range stages {
		stage := reports.Stage{Name: planned.name}
		switch {
		case planned.leftOut != "":
			stage.NotRun, stage.LeftOut = planned.leftOut, true
		case ctx.Err() != nil:
			stage.NotRun = "interrupted"
		case stopped != "":
			stage.NotRun = stopped
		case time.Until(t.deadline) <= 0:
			stage.NotRun, stage.OutOfTime = "the time was over", true
		default:
			if err := t.runStage(ctx, planned, &stage); i == 0 {
				failed = unreachable(err)
			}
		}
		result.Stages = append(result.Stages, stage)
		if stage.NotRun == "" && failed == nil {
			failed = result.WriteLastStage(t.stdout, terminal())
		}
		if i == 0 {
			result.Budget = cmp.Or(t.budget, measuredBudget(stage.Took))
			t.planned = began.Add(result.Budget)
		}
		switch {
		case i == 0 && !stage.Fits && !stage.OutOfTime:
			stopped = "the check did not pass"
		case !t.all && result.Exit() == verdict.ExitViolated:
			stopped = "a stage failed; --all goes on"
		}
	}
	result.Took = time.Since(began)
	return result, failed
}

// runStage ends a stage as Ctrl-C does when its time is over. An error leaves the stage open.
func (t *tester) runStage(ctx context.Context, planned testStage, stage *reports.Stage) error {
	began := time.Now()
	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	left := time.Until(t.deadline)
	defer time.AfterFunc(left-time.Duration(planned.spares*float64(left)), cancel).Stop()

	t.show.Phase(planned.name, 0)
	dir := filepath.Join(t.out, planned.name)
	err := os.MkdirAll(dir, 0o755)
	if err == nil {
		err = planned.run(limited, dir, stage)
	}
	t.show.Done()
	stage.Took = time.Since(began)
	switch {
	case ctx.Err() != nil:
		stage.Open = []string{"interrupted"}
	case limited.Err() != nil:
		stage.Open, stage.OutOfTime = []string{"the time was over"}, true
	case err != nil:
		stage.Open = append(stage.Open, printable(oneLine(err)))
		return err
	}
	return nil
}
