package reports

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/markdown"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// rampRun is of a service that takes 1 s for each request from the middle of a ramp on, so that answers come 6 s after they were due.
func rampRun() verdict.Run {
	r := cleanRun()
	r.Latency = append([]stats.Summary{sampleSeries(stats.All, stats.Response, 6400, 1300)}, r.Latency...)
	for i := range r.Timeline[20:] {
		s := &r.Timeline[20+i]
		s.P50, s.Max = dms(1000), dms(1000)
		s.Due.P50, s.Due.P99 = dms(290*float64(i+1)), dms(300*float64(i+1))
	}
	r.Ramps = []verdict.Ramp{{Phase: "up", UntilNS: ms(4000), From: 100, To: 1500}}
	r.Verdict.Gates = []verdict.Gate{{
		Name: "all response p99", Status: result.Violated, Limit: dms(250), Value: dms(6000), Low: dms(5900), High: dms(6000), Samples: 6400,
		Break: &verdict.Break{Phase: "up", AtNS: ms(2100), Kept: 800, Rate: 870},
	}}
	r.Failures = sampleFailures()
	return r
}

func sampleFailures() []verdict.Failure {
	return []verdict.Failure{
		{Ended: "store-down", Status: 503, Text: `{"error":"idempotency_store_unavailable","request":"…"}`, Error: true, Count: 930, FirstNS: ms(2010), LastNS: ms(3640)},
		{Ended: "lost", Cause: "timeout", Error: true, Count: 22, FirstNS: ms(3000), LastNS: ms(3900)},
		{Ended: "in-flight", Status: 409, Text: "in progress", Count: 990, FirstNS: ms(3), LastNS: ms(3990)},
	}
}

func contains(t *testing.T, text string, want ...string) {
	t.Helper()
	for _, words := range want {
		if !strings.Contains(text, words) {
			t.Errorf("%q is missing in:\n%.3000s", words, text)
		}
	}
}

func TestTheChartShowsTheTimesThatClientsSawWithTheLimit(t *testing.T) {
	_, chart, _ := strings.Cut(rendered(t, ".html", rampRun()), `id="timeline"`)
	chart, _, _ = strings.Cut(chart, "</figure>")
	contains(t, chart, `text-anchor="middle">6.00 s<`, ">limit 250 ms<", ">limit broke at 800–870/s<", `class="curve planned"`)
}

func TestAP99WithoutTheTimeOutsSaysSo(t *testing.T) {
	ungated := rampRun()
	ungated.Verdict.Gates = nil // a gate counts them, and its figure takes that place
	contains(t, rendered(t, ".html", ungated), "p99 of those answered")
	contains(t, rendered(t, ".html", rampRun()), "So are time-outs")
}

func TestARunOfAnOlderVersionStillHasItsTimes(t *testing.T) {
	r := cleanRun()
	for i := range r.Timeline {
		r.Timeline[i].Due = verdict.Slot{}.Due
	}
	contains(t, rendered(t, ".html", r), "counted from sending", `<path class="curve median" d="M`)
}

func TestEveryFormatSaysWhatFailedWhenAndAtWhichRate(t *testing.T) {
	for _, format := range []string{".html", ".md", ".txt"} {
		text := strings.Join(strings.Fields(rendered(t, format, rampRun())), " ")
		contains(t, text, "503 key store down", "no answer (timeout)", "2.01 s", "3.64 s", "broke between 800 and 870 requests a second")
	}
}

func TestASuiteThatPassesIsSummarisedOnOneScreen(t *testing.T) {
	run := cleanRun()
	run.Verdict.NotChecked, run.Failures = []string{"a table"}, sampleFailures()
	run.Verdict.Gates = gateRun().Verdict.Gates[1:2]
	var b bytes.Buffer
	if err := markdown.WriteMarkdown(&b, run, run, run, run); err != nil {
		t.Fatal(err)
	}
	if lines := strings.Count(b.String(), "\n"); lines > 24 {
		t.Errorf("%d lines:\n%s", lines, &b)
	}
	contains(t, b.String(), "| 952 |", "order replay response p90", "Not checked: a table")
}

func TestAScenarioThatCannotRunHereIsToldInOneLine(t *testing.T) {
	const why = "not run: pgbouncer is not installed"
	run := verdict.Run{Scenario: "pgbouncer", Verdict: verdict.Verdict{Doubts: []string{why}, Findings: sampleFindings()}}
	for i := range run.Verdict.Findings {
		run.Verdict.Findings[i].Status, run.Verdict.Findings[i].Why = result.Inconclusive, "the scenario was not run"
	}
	var b bytes.Buffer
	if err := terminal.WriteSummary(&b, terminal.Terminal{}, run); err != nil {
		t.Fatal(err)
	}
	if strings.Count(b.String(), "pgbouncer: ") != 1 || !strings.Contains(b.String(), why) {
		t.Error(&b)
	}
}

func TestThePagesOfARunShowTheDifferenceFromTheBaseline(t *testing.T) {
	c, dir := sampleComparison(), t.TempDir()
	saveErr := Baseline{Dir: "runs/monday", Runs: []verdict.Comparison{c}}.Save(dir, c.B.Run)
	report, reportErr := os.ReadFile(filepath.Join(dir, c.B.Run.Scenario, model.HTMLFile))
	index, indexErr := os.ReadFile(filepath.Join(dir, model.IndexFile))
	if err := errors.Join(saveErr, reportErr, indexErr); err != nil {
		t.Fatal(err)
	}
	contains(t, string(report), "Compared with the baseline runs/monday", "order fresh p99", `<path class="curve baseline" d="M`)
	contains(t, string(index), "Compared with the baseline runs/monday", "order fresh p99")
}

func TestOnlySeveralRunsThatHaveAllPassedGetALineForTheirPass(t *testing.T) {
	passed, open := verdict.Run{Verdict: cleanRun().Verdict}, verdict.Run{Verdict: verdict.Verdict{Doubts: []string{"not run"}}}
	if line := terminal.PassLine([]verdict.Run{passed, passed}); !strings.HasPrefix(line, "✓ Passed: 2 scenarios") {
		t.Errorf("two passes: %q", line)
	}
	if line := terminal.PassLine([]verdict.Run{passed, open}); line != "" {
		t.Errorf("one is open: %q", line)
	}
}
