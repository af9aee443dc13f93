package rejudge

import (
	"errors"
	"path/filepath"

	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/html"
)

// Report judges saved results again, and writes their reports. file may name the target file of a test.
func Report(dirs []string, file string) error {
	results, dirs, err := splitSaved(dirs, file, false)
	for _, saved := range results {
		err = errors.Join(err, saved.report())
	}
	if err != nil || len(dirs) == 0 {
		return err
	}
	runs, err := judgeAll(dirs)
	if err != nil {
		return err
	}
	parent := filepath.Dir(filepath.Clean(dirs[0]))
	var entries []html.Entry
	for i, dir := range dirs {
		if err := reports.Save(dir, runs[i]); err != nil {
			return err
		}
		relative, err := filepath.Rel(parent, dir)
		if err != nil {
			return err
		}
		entries = append(entries, html.Entry{Dir: filepath.ToSlash(relative), Run: runs[i]})
	}
	if len(dirs) == 1 {
		return nil
	}
	return reports.SaveIndex(parent, entries)
}
