// Package rejudge judges saved runs, explorations and tests again from their files, for idemstorm check and report.
package rejudge

import (
	"encoding/json"
	"errors"
	"io"
	"slices"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func judgeAll(dirs []string) ([]verdict.Run, error) {
	defer delayGC()()
	var runs []verdict.Run
	for _, dir := range dirs {
		run, err := run.Judge(dir)
		if err != nil {
			return nil, exitcode.With(verdict.ExitUsage, err)
		}
		runs = append(runs, run)
	}
	return runs, nil
}

// Check judges saved results again, and prints them. file may name the target file of a test, and answered says that
// this file has just got answers.
func Check(stdout io.Writer, dirs []string, file string, answered, asJSON bool) error {
	results, dirs, err := splitSaved(dirs, file, answered)
	if err != nil {
		return err
	}
	code, err := checkSaved(stdout, results, asJSON)
	if err != nil {
		return err
	}
	runs, err := judgeAll(dirs)
	if err != nil {
		return err
	}
	switch {
	case len(runs) == 0:
	case asJSON:
		err = json.NewEncoder(stdout).Encode(runs)
	default:
		err = errors.Join(terminal.WriteTerminal(stdout, console.Terminal(), runs...), terminal.WriteNotJudged(stdout, console.Terminal(), runs...))
	}
	if err != nil {
		return err
	}
	failed := slices.ContainsFunc(runs, func(r verdict.Run) bool { return r.Verdict.Exit() == verdict.ExitViolated })
	switch {
	case code != verdict.ExitHeld && !failed:
		return exitcode.With(code, exitcode.ErrShown)
	case len(runs) == 0:
		return nil
	}
	return exitcode.OfRuns(runs)
}
