package reports

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	reader "github.com/joshdk/go-junit"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/sarif"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestACombinedVerdictPassesOnlyIfEveryStageFinished(t *testing.T) {
	raced := racedResult()
	raced.Open = nil
	race := Stage{Name: "orders", Orders: &raced}
	accept := func(check string, stages ...string) []result.Accepted {
		return []result.Accepted{{Checks: []string{check}, Stages: stages, Reason: "known"}}
	}
	for name, c := range map[string]struct {
		stage  Stage
		accept []result.Accepted
		exit   int
	}{
		"passed":                 {Stage{Orders: new(orderedResult())}, nil, 0},
		"left out":               {Stage{NotRun: "no other_body", LeftOut: true}, nil, 0},
		"no result":              {Stage{}, nil, 5},
		"no time":                {Stage{NotRun: "late", OutOfTime: true}, nil, 5},
		"cut short":              {Stage{Orders: new(orderedResult()), Open: []string{"late"}}, nil, 5},
		"could not look":         {Stage{Run: new(inconclusiveRun())}, nil, 5},
		"not confirmed":          {Stage{Fits: true, Suspected: []string{"twice"}}, nil, 5},
		"failed":                 {race, nil, 1},
		"the service crashed":    {Stage{Run: new(crashingRun())}, nil, 1},
		"accepted":               {race, accept("at-most-once", "orders"), 0},
		"accepted elsewhere":     {race, accept("at-most-once", "race"), 1},
		"another check accepted": {race, accept("recovers"), 1},
		"accepted, and open":     {Stage{Crashes: new(crashedResult())}, accept("at-most-once"), 5},
	} {
		all, dir := Combined{Stages: []Stage{{Run: new(cleanRun())}, c.stage}, Accept: c.accept}, t.TempDir()
		if err := all.Save(dir); err != nil {
			t.Fatal(err)
		}
		suites, err := reader.IngestFile(filepath.Join(dir, model.JUnitFile))
		if err != nil {
			t.Fatal(err)
		}
		if n := suites[0].Totals; all.Exit() != c.exit || n.Failed > 0 != (c.exit == 1) || n.Error > 0 != (c.exit == 5) {
			t.Errorf("%s: exit code %d, want %d; JUnit has %+v", name, all.Exit(), c.exit, n)
		}
	}
}

func sampleCombined() Combined {
	return Combined{Name: "shop", Stages: []Stage{
		{Name: "orders", Orders: new(racedResult())},
		{Name: "crash-points", Crashes: new(crashedResult()), Points: 20, OutOfTime: true},
		{Name: "race", Run: new(nastyRun())},
		{Name: "storm", Run: new(inconclusiveRun())},
	}}
}

func TestACombinedSummaryFitsOneScreen(t *testing.T) {
	c := sampleCombined()
	c.Stages = slices.Repeat(c.Stages, 4)
	var b strings.Builder
	err := c.WriteSummary(&b, terminal.Terminal{}, model.HTMLFile)
	if got := b.String(); err != nil || len(c.Stages)+strings.Count(got, "\n") >= 30 || !strings.Contains(got, "more findings or open points") {
		t.Errorf("%v:\n%s", err, got)
	}
}

func asking(name, text string, places ...string) Stage {
	s := combined.Stage{Name: name, Run: new(cleanRun())}
	for _, place := range places {
		s.Ask(result.Question{
			Kind: result.AmbiguousPlace, Place: place, Text: text, Example: `{"n": 7}`,
			Fixes: []result.Fix{{If: "it only counts", Field: result.FieldNotCompared, Value: place, List: true}},
		})
	}
	return Stage(s)
}

func summaryOf(t *testing.T, stages ...Stage) string {
	t.Helper()
	var b strings.Builder
	if err := (Combined{Stages: stages}).WriteSummary(&b, terminal.Terminal{}, "out/"+model.HTMLFile); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestOneQuestionOfSeveralStagesIsSaidOnce(t *testing.T) {
	got := summaryOf(t, asking("explore", "It changed by 2.", "visits.n"), asking("race", "It changed by 384.", "visits.n"))
	for _, want := range []string{"? It changed", `Example      {"n": 7}`, "not_compared: [visits.n]", "idemstorm check out\n"} {
		if strings.Count(got, want) != 1 {
			t.Errorf("%q is not there once:\n%s", want, got)
		}
	}
}

func TestMoreTimeIsNotOfferedForAQuestion(t *testing.T) {
	open := asking("explore", "It changed by 2.", "visits.n")
	cut := Stage{Name: "crash-points", Crashes: &schedule.CrashResult{Points: make([]schedule.CrashPoint, 35)}, Points: 251}
	if got := summaryOf(t, open, cut); strings.Contains(got, "More time") {
		t.Error(got)
	}
}

func TestOnlyACompleteTestSaysThatMoreTimeAddsNothing(t *testing.T) {
	clean := Stage{Name: "race", Run: new(cleanRun())}
	few := Stage{Crashes: &schedule.CrashResult{Points: make([]schedule.CrashPoint, 35), Open: []string{"a key was open"}}, Points: 251}
	for _, other := range []Stage{clean, few, {NotRun: "interrupted"}, {Open: []string{"no port"}}} {
		if got := summaryOf(t, clean, other); strings.Contains(got, "would add nothing") != (other.Run != nil) {
			t.Error(got)
		}
	}
}

func TestAPassIsShortWhateverWasNotChecked(t *testing.T) {
	run := cleanRun()
	for i := range 9 {
		run.Verdict.Findings = append(run.Verdict.Findings, verdict.Finding{Invariant: fmt.Sprint(i), Why: fmt.Sprint("write ", i), Addable: true})
		run.Verdict.NotChecked = append(run.Verdict.NotChecked, fmt.Sprint("store ", i))
	}
	got := summaryOf(t, Stage{Run: &run}, Stage{Name: "mismatch", NotRun: "no other_body", LeftOut: true})
	if strings.Count(got, "\n") > 10 || !strings.Contains(got, "9 optional checks") || !strings.Contains(got, "Passed") {
		t.Error(got)
	}
}

func TestEveryFormatOfAFailedTestNamesAnUnnamedConnection(t *testing.T) {
	c, dir := sampleCombined(), t.TempDir()
	c.Stages = slices.Repeat(c.Stages, 4)
	c.Network.Unnamed = []string{verdict.UnnamedUse + "127.0.0.1:7001"}
	c.Stages[0].Ledger = result.Ledger{{Place: "sessions.seen", Account: result.AccountHarmless, Rule: "clock"}}
	var summary strings.Builder
	if err := errors.Join(c.Save(dir), c.WriteSummary(&summary, terminal.Terminal{}, "")); err != nil || !strings.Contains(summary.String(), ":7001") {
		t.Fatalf("%v:\n%s", err, &summary)
	}
	for file, ledger := range map[string]bool{model.HTMLFile: true, model.MarkdownFile: true, model.JUnitFile: false, SARIFFile: false} {
		text, _ := os.ReadFile(filepath.Join(dir, file))
		if !strings.Contains(string(text), ":7001") || ledger && !strings.Contains(string(text), "sessions.seen") {
			t.Errorf("%s:\n%s", file, text)
		}
	}
}

func TestARowIsNoLinkInSARIF(t *testing.T) {
	if got := sarif.SarifMessage(`name: \[here](https://example.com)`).Text; got != `name: \\\[here\](https://example.com)` {
		t.Error(got)
	}
}

func TestTwoFaultsThatFailTheSameChecksAreTwoFindings(t *testing.T) {
	split, charged := recordedStage(t, "shop-answer-saved-after-commit"), recordedStage(t, "shop-new-charge-for-each-attempt")
	r := split.Crashes
	for _, p := range charged.Crashes.Points {
		p.Step = min(p.Step, 6) // after the call, and before the commit
		r.Points = append(r.Points, p, p)
	}
	findings := Combined{Stages: []Stage{split}}.view().Findings
	if len(findings) != 2 || findings[0].Failed() != findings[1].Failed() {
		t.Errorf("%+v", findings)
	}
}

type Stage = combined.Stage
