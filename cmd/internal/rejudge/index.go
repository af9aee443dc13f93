package rejudge

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
)

// Limits of an index.
const (
	indexDepth = 4 // directory levels
	indexRuns  = 10_000
)

// Index writes an index.html of every run below dir, including unreadable ones. It uses the verdicts in the run.json files; `check`
// determines them again.
func Index(stdout io.Writer, dir string) error {
	var found []html.RunEntry
	unreadable := 0
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		relative, err := filepath.Rel(dir, path)
		if err != nil || !d.IsDir() {
			return err
		}
		relative = filepath.ToSlash(relative)
		run, err := verdict.Load(path)
		isRun := !errors.Is(err, fs.ErrNotExist)
		if !isRun { // a history without a run.json is an unreadable run
			histories, _ := filepath.Glob(filepath.Join(path, "history.jsonl.gz*"))
			isRun = len(histories) > 0
		}
		if isRun {
			_, noReport := os.Stat(filepath.Join(path, model.HTMLFile))
			found = append(found, html.RunEntry{Dir: relative, Run: run, Err: err, Report: noReport == nil})
			if err != nil {
				unreadable++
			}
		}
		switch {
		case len(found) >= indexRuns:
			return fs.SkipAll
		case strings.Count(relative, "/")+1 >= indexDepth:
			return fs.SkipDir
		}
		return nil
	})
	if err != nil {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("report --index: %w", err))
	}
	if len(found) == 0 {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("report --index: no run below %s: no directory has a %s", dir, verdict.File))
	}
	if err := reports.SaveOverview(dir, found); err != nil {
		return err
	}
	_, err = fmt.Fprintf(stdout, "%d runs, %d of them unreadable: %s\n", len(found), unreadable, filepath.Join(dir, model.IndexFile))
	return err
}
