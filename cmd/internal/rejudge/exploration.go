package rejudge

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// savedResult is the directory of an exploration or of a test, judged again.
type savedResult struct {
	exit   int
	data   any // for --json
	print  func(io.Writer) error
	report func() error
}

// splitExplorations judges the directories that explorations have written, and returns the others.
func splitExplorations(dirs []string) (list []savedResult, runs []string, err error) {
	for _, dir := range dirs {
		path := filepath.Join(dir, html.ExplorationFile)
		data, err := os.ReadFile(path)
		if err != nil {
			runs = append(runs, dir)
			continue
		}
		saved, err := judgeExploration(dir, data)
		if err != nil {
			return nil, nil, exitcode.With(verdict.ExitUsage, fmt.Errorf("%s: it is no result of an exploration: %w; explore again with --out", path, err))
		}
		list = append(list, saved)
	}
	return list, runs, nil
}

func judgeExploration(dir string, data []byte) (savedResult, error) {
	var kind struct{ Points, Pairs, Outcomes json.RawMessage }
	if err := json.Unmarshal(data, &kind); err != nil {
		return savedResult{}, err
	}
	facts := rig.Rejudge(dir)
	switch {
	case kind.Points != nil:
		return loadResult(dir, data, facts.Crashes, terminal.WriteCrashes, reports.SaveCrashHTML)
	case kind.Pairs != nil:
		return loadResult(dir, data, func(all schedule.Pairs) schedule.Pairs {
			for i := range all.Pairs {
				all.Pairs[i].Result = facts.Orders(all.Pairs[i].Result)
			}
			return all
		}, terminal.WritePairs, reports.SavePairsHTML)
	case kind.Outcomes != nil:
		return loadResult(dir, data, facts.Orders, terminal.WriteOrders, reports.SaveExplorationHTML)
	}
	return savedResult{}, errors.New("it has no outcomes")
}

func loadResult[T interface{ Exit() int }](
	dir string, data []byte, judge func(T) T, print func(io.Writer, T) error, report func(string, T) error,
) (savedResult, error) {
	var result T
	err := json.Unmarshal(data, &result)
	result = judge(result)
	return savedResult{result.Exit(), result, func(w io.Writer) error { return print(w, result) }, func() error { return report(dir, result) }}, err
}

// checkSaved prints tests and explorations. It returns the most serious of their exit codes.
func checkSaved(w io.Writer, list []savedResult, asJSON bool) (code int, err error) {
	for _, saved := range list {
		if asJSON {
			err = errors.Join(err, console.PrintJSON(w, saved.data))
		} else {
			err = errors.Join(err, saved.print(w))
		}
		code = verdict.Worst(code, saved.exit)
	}
	return code, err
}
