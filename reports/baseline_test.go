package reports

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/markdown"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestTheTerminalAndTheSummaryShowEachDifferenceFromTheBaseline(t *testing.T) {
	c := sampleComparison()
	b := Baseline{Dir: "runs/monday", Runs: []verdict.Comparison{c}, Missing: []string{"outage"}}
	dir := t.TempDir()
	var text bytes.Buffer
	if err := errors.Join(b.WriteText(&text, terminal.Terminal{Width: 120}), b.Save(dir, c.B.Run)); err != nil {
		t.Fatal(err)
	}
	summary, err := os.ReadFile(filepath.Join(dir, "summary.md"))
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"runs/monday", "all p99", "outage: the baseline has no such run"}
	for _, i := range c.Invariants {
		if i.Trend != verdict.Same {
			want = append(want, i.Invariant)
		}
	}
	for _, l := range c.Latencies {
		if l.Trend != verdict.CannotTell {
			want = append(want, l.Group)
		}
	}
	differences, _, _ := strings.Cut(string(summary), "Exit code")
	for _, shown := range []string{text.String(), differences} {
		for _, words := range want {
			if !strings.Contains(shown, words) {
				t.Errorf("%q is missing in:\n%s", words, shown)
			}
		}
	}
}

func TestALimitOnErrorsIsShownAsAShare(t *testing.T) {
	run := cleanRun()
	const saved = `[{"name": "undisturbed errors", "status": "violated", "samples": 200, "errors": {"count": 5, "limit": 0.01}}]`
	run.Verdict.Gates = nil
	if err := json.Unmarshal([]byte(saved), &run.Verdict.Gates); err != nil {
		t.Fatal(err)
	}
	var brief, summary, page bytes.Buffer
	wide := terminal.Terminal{Width: 120}
	err := errors.Join(terminal.WriteResult(&brief, wide, run), terminal.WriteSummary(&brief, wide, run), markdown.WriteMarkdown(&summary, run), html.WriteHTML(&page, run))
	if err != nil {
		t.Fatal(err)
	}
	for _, shown := range []string{brief.String(), summary.String(), page.String()} {
		for _, words := range []string{"too many errors", "2.5 % (5 of 200 requests), the limit is 1 %"} {
			if !strings.Contains(shown, words) {
				t.Errorf("%q is missing in:\n%.2000s", words, shown)
			}
		}
	}
}
