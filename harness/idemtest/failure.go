package idemtest

import (
	"flag"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// report fails the test with the counterexamples of a run, or logs that the run has held.
func report(t testing.TB, dir string, run verdict.Run) {
	t.Helper()
	if run.Verdict.Exit() == verdict.ExitHeld {
		t.Logf("idemtest: %s (seed %d, %d requests, %d of them unanswered)", run.Verdict.Sentence(), run.Seed, run.Counts.Attempts, run.Counts.Lost)
		return
	}
	var b strings.Builder
	if err := terminal.WriteTestFailure(&b, terminal.Terminal{}, run); err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	t.Errorf("idemtest: %s\nThe whole report: %s", b.String(), reportNote(filepath.Join(dir, run.Scenario, model.HTMLFile)))
}

// reportNotJudged logs the invariants that no scenario has judged and that another field would let it judge, by reason.
func reportNotJudged(t testing.TB, runs []verdict.Run) {
	t.Helper()
	judged, addable, why := map[string]bool{}, map[string]bool{}, map[string]string{}
	var ids []string
	for _, run := range runs {
		for _, f := range run.Verdict.Findings {
			judged[f.Invariant] = judged[f.Invariant] || f.Status != result.NotJudged
			addable[f.Invariant] = addable[f.Invariant] || f.Addable
			if why[f.Invariant] == "" {
				ids, why[f.Invariant] = append(ids, f.Invariant), f.Why
			}
		}
	}
	by := map[string][]string{}
	for _, id := range ids {
		if !judged[id] && addable[id] {
			reason := goFields.Replace(why[id])
			by[reason] = append(by[reason], id)
		}
	}
	var lines strings.Builder
	for _, reason := range slices.Sorted(maps.Keys(by)) {
		fmt.Fprintf(&lines, "\n  %s: %s", strings.Join(by[reason], ", "), reason)
	}
	if lines.Len() > 0 {
		t.Logf("idemtest: not judged, and what to add:%s", lines.String())
	}
}

// reportNote says where a report is, or how to keep it.
func reportNote(path string) string {
	if f := flag.Lookup("test.artifacts"); f != nil && f.Value.String() == "true" {
		return path
	}
	return "go test -artifacts keeps it, as " + filepath.Join("_artifacts", "…", filepath.Base(filepath.Dir(path)), filepath.Base(path)) + " in -outputdir"
}
