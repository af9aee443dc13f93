package suite

import (
	"errors"
	"path/filepath"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
)

// addUnfinished adds and saves an inconclusive run for each scenario that has no verdict, after an error or a signal has
// ended them. Reports of the finished ones alone would look like a pass. Without a finished one there are no reports.
func (f Options) addUnfinished(runs []verdict.Run, chosen []namedScenario, cause error) (all []verdict.Run, err error) {
	if len(runs) == 0 {
		return nil, nil
	}
	why := "interrupted"
	if cause != nil {
		why, _, _ = strings.Cut(cause.Error(), "\n")
	}
	all = append(all, runs...)
	for _, c := range chosen[len(runs):] {
		run := f.notRun(c, "the command ended early: "+why)
		all = append(all, run)
		err = errors.Join(err, reports.Save(filepath.Join(f.Out, c.Name), run))
	}
	return all, err
}

// notRun returns the inconclusive result of a scenario that was asked for, and did not run.
func (f Options) notRun(c namedScenario, why string) verdict.Run {
	doubts := []string{"not run: " + why} // by its beginning, idemstorm check knows that there are no other files
	return verdict.Run{
		Schema: verdict.RunSchema, Tool: run.Version(), Scenario: c.Name, Summary: c.Summary, Seed: f.Seed, Started: time.Now(), Parent: "../" + model.IndexFile,
		Doubts: doubts, Verdict: verdict.Verdict{Scenario: c.Name, Doubts: doubts},
	}
}
