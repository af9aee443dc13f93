//go:build smoke

package smoke_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestACurlLineFindsARace(t *testing.T) {
	t.Parallel()
	dir := project(t)
	expect(t, dir, test("mutex", "--curl", curlLine), 1, `✗ POST /payments: two at once`, `Data +payments \d+ and \d+`)
	expect(t, dir, []string{"check", "out"}, 1, `✗ One operation was saved 2 times in payments`)
}

func TestAScenarioPassesTheBundledServerAndWritesItsReport(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	expect(t, dir, []string{"run", "race", "--seed", "1", "--out", "out"}, 0, `✓ race +passed`)
	page, err := os.ReadFile(filepath.Join(dir, "out", "race", "report.html"))
	if err != nil || !bytes.Contains(page, []byte("PASSED")) || !bytes.Contains(page, []byte("at-most-once")) {
		t.Errorf("the report does not say that the run has passed: %v", err)
	}
}

func TestABenchmarkMeasuresAClaim(t *testing.T) {
	t.Parallel()
	args := []string{
		"bench", "claim", "--strategies", "insert-first", "--clients", "2", "--duplicates", "2",
		"--runs", "2", "--duration", "500ms", "--warm-up", "100ms", "--sync-commit", "off",
	}
	expect(t, t.TempDir(), args, 0, `insert-first +[1-9]`, `unprotected +[1-9]`)
}
