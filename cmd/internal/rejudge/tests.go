package rejudge

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
)

// IsTest reports whether idemstorm test has written a directory.
func IsTest(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, combined.File))
	return err == nil
}

// splitTests judges the directories that `test` has written, and returns the others. file may name their target file.
// With brief, printing ends as a test does: with new reports, and without the stages.
func splitTests(dirs []string, file string, brief bool) (list []savedResult, others []string, err error) {
	for _, dir := range dirs {
		if !IsTest(dir) {
			others = append(others, dir)
			continue
		}
		test, err := stages.Rejudge(dir, file)
		if err != nil {
			return nil, nil, exitcode.With(verdict.ExitUsage, err)
		}
		saved := test.Saved()
		list = append(list, savedResult{
			exit: saved.Verdict.Exit, data: saved, report: test.SaveReports,
			print: func(w io.Writer) error {
				if brief {
					return concludeAgain(w, test, dir)
				}
				return reports.Combined(test.Result).WriteRejudged(w, console.Terminal(), dir, test.Notes)
			},
		})
	}
	if file != "" && len(list) == 0 {
		return nil, nil, exitcode.With(verdict.ExitUsage, errors.New("--target: only the directory of a test is judged with a target file; remove it"))
	}
	return list, others, nil
}

// concludeAgain writes the reports of a test whose questions have got answers, and prints its verdict.
func concludeAgain(w io.Writer, test stages.Rejudged, dir string) error {
	for _, note := range test.Notes {
		fmt.Fprintln(w, console.Printable(note))
	}
	saving := test.SaveReports()
	return errors.Join(saving, reports.Combined(test.Result).WriteVerdict(w, console.Terminal(), filepath.Join(dir, model.HTMLFile)))
}

// withScenarios puts its scenarios in place of the folder of idemstorm run. It leaves out the files beside them, which
// a pattern such as runs/x/* also names.
func withScenarios(paths []string) (dirs []string) {
	has := func(dir, file string) bool {
		_, err := os.Stat(filepath.Join(dir, file))
		return err == nil
	}
	for _, path := range paths {
		entries, err := os.ReadDir(path)
		switch {
		case errors.Is(err, syscall.ENOTDIR) && len(paths) > 1:
		case IsTest(path), has(path, verdict.File), !has(path, model.IndexFile):
			dirs = append(dirs, path)
		default:
			before := len(dirs)
			for _, e := range entries {
				if dir := filepath.Join(path, e.Name()); has(dir, verdict.File) {
					dirs = append(dirs, dir)
				}
			}
			if len(dirs) == before {
				dirs = append(dirs, path)
			}
		}
	}
	return dirs
}

// splitSaved judges the directories of tests and explorations, and returns the others.
func splitSaved(dirs []string, file string, brief bool) (list []savedResult, runs []string, err error) {
	tests, dirs, err := splitTests(withScenarios(dirs), file, brief)
	if err != nil {
		return nil, nil, err
	}
	explorations, runs, err := splitExplorations(dirs)
	return append(tests, explorations...), runs, err
}

// ConcludeTest judges the test in dir with the answers in its target file, writes its reports, and prints its verdict.
func ConcludeTest(w io.Writer, dir, file string) (exit int, _ error) {
	judged, _, err := splitTests([]string{dir}, file, true)
	if err != nil {
		return verdict.ExitInconclusive, err
	}
	return judged[0].exit, judged[0].print(w)
}
