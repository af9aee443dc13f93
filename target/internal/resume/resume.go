// Package resume lets make verdicts go on after the cases that have passed.
package resume

import (
	"net/url"
	"os"
	"path/filepath"
	"testing"
)

// passedVariable names a folder with a file for each case that has passed with today's code. Only make verdicts sets it.
const passedVariable = "VERDICTS_PASSED"

// Case runs a subtest, unless make verdicts goes on with a run in which it has passed.
func Case(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	dir := os.Getenv(passedVariable)
	if dir == "" {
		t.Run(name, test)
		return
	}
	t.Run(name, func(t *testing.T) {
		mark := filepath.Join(dir, url.PathEscape(t.Name()))
		if _, err := os.Stat(mark); err == nil {
			t.Log("passed earlier with the same code")
			return
		}
		returned := false // a panic or a skip also runs the cleanup
		t.Cleanup(func() {
			if !returned || t.Failed() {
				mark += ".failed" // make verdicts then fails, even if this run is stopped and the next one passes
			}
			if err := os.WriteFile(mark, nil, 0o644); err != nil {
				t.Error(err)
			}
		})
		test(t)
		returned = true
	})
}
