package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/reports"
)

const declaringUsage = "for the directory of a test: target file with the answers to its questions (default: that of the test)"

func isTest(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, combined.File))
	return err == nil
}

// acceptRecommended answers the open questions of a test as they recommend. It returns the target file.
func acceptRecommended(out io.Writer, dirs []string, file string) (string, error) {
	if len(dirs) > 1 || !isTest(dirs[0]) {
		return "", errors.New("--accept: name one directory that idemstorm test has written")
	}
	test, err := stages.Rejudge(dirs[0], file)
	if err != nil {
		return "", err
	}
	if test.Unread != "" {
		return "", errors.New("--accept: " + test.Unread + "\nTo write into that file or another one all the same, name it with --target")
	}
	open := openQuestions(test.Result)
	if len(recommended(open...)) == 0 {
		fmt.Fprintln(out, "No open question recommends a line, so nothing was written.")
	}
	return test.Target, writeFixes(out, test.Target, recommended(open...)...)
}

// splitTests judges the directories that `test` has written, and returns the others. file may name their target file.
// With brief, printing ends as a test does: with new reports, and without the stages.
func splitTests(dirs []string, file string, brief bool) (list []savedResult, others []string, err error) {
	for _, dir := range dirs {
		if !isTest(dir) {
			others = append(others, dir)
			continue
		}
		test, err := stages.Rejudge(dir, file)
		if err != nil {
			return nil, nil, exitWith(exitUsage, err)
		}
		saved := test.Saved()
		list = append(list, savedResult{
			exit: saved.Verdict.Exit, data: saved, report: test.SaveReports,
			print: func(w io.Writer) error {
				if brief {
					return concludeAgain(w, test, dir)
				}
				return reports.NewCombined(test.Result).WriteRejudged(w, terminal(), dir, test.Notes)
			},
		})
	}
	if file != "" && len(list) == 0 {
		return nil, nil, exitWith(exitUsage, errors.New("--target: only the directory of a test is judged with a target file; remove it"))
	}
	return list, others, nil
}

// concludeAgain writes the reports of a test whose questions have got answers, and prints its verdict.
func concludeAgain(w io.Writer, test stages.Rejudged, dir string) error {
	for _, note := range test.Notes {
		fmt.Fprintln(w, printable(note))
	}
	saving := test.SaveReports()
	return errors.Join(saving, reports.NewCombined(test.Result).WriteVerdict(w, terminal(), filepath.Join(dir, reports.HTMLFile)))
}

// splitSaved judges the directories of tests and explorations, and returns the others.
func splitSaved(dirs []string, file string, brief bool) (list []savedResult, runs []string, err error) {
	tests, dirs, err := splitTests(dirs, file, brief)
	if err != nil {
		return nil, nil, err
	}
	explorations, runs, err := splitExplorations(dirs)
	return append(tests, explorations...), runs, err
}

// compareStages compares two tests stage by stage. It returns nil for other directories.
func compareStages(a, b string) (combined.Comparison, error) {
	if !isTest(a) || !isTest(b) {
		return nil, nil
	}
	before, errA := stages.RejudgeAsRun(a)
	after, errB := stages.RejudgeAsRun(b)
	return combined.Compare(before.Result, after.Result), errors.Join(errA, errB)
}
