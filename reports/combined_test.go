package reports

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	reader "github.com/joshdk/go-junit"

	"github.com/idemstorm/idemstorm/harness/target"
)

func TestACombinedVerdictPassesOnlyIfEveryStageFinished(t *testing.T) {
	raced := racedResult()
	raced.Open = nil
	race := Stage{Name: "orders", Orders: &raced}
	accept := func(check string, stages ...string) []target.Accepted {
		return []target.Accepted{{Checks: []string{check}, Stages: stages, Reason: "known"}}
	}
	for name, c := range map[string]struct {
		stage  Stage
		accept []target.Accepted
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
		suites, err := reader.IngestFile(filepath.Join(dir, JUnitFile))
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
	err := c.WriteSummary(&b, Terminal{}, HTMLFile)
	if got := b.String(); err != nil || len(c.Stages)+strings.Count(got, "\n") >= 30 || !strings.Contains(got, "add: 12 crash points") {
		t.Errorf("%v:\n%s", err, got)
	}
}

func TestACombinedPageBeginsWithTheFindingAtEveryWidth(t *testing.T) {
	dir, b := t.TempDir(), startBrowser(t)
	c := sampleCombined()
	c.Stages[0] = recordedStage(t, "wallet-check-then-insert")
	c.Stages = append(c.Stages, recordedStage(t, "shop-key-expires-too-soon"))
	if err := c.Save(dir); err != nil {
		t.Fatal(err)
	}
	for _, w := range looks() {
		unhindered(t, b, axeSource(t), filepath.Join(dir, HTMLFile), w)
		l := ask[layout](t, b, filepath.Join(dir, HTMLFile), w, measure)
		b.keep(t, "combined-"+w.name)
		if l.Overflow > 0 || !l.Styled || l.Charts != 1 || l.Nameless > 0 || !strings.Contains(l.FirstLines, "2 executions") {
			t.Errorf("%s: %+v", w.name, l)
		}
	}
}

func TestOneDoubtOfSeveralStagesIsSaidOnce(t *testing.T) {
	doubt := func(name, amount string) Stage {
		return Stage{Name: name, Open: []string{"visits.n changed by " + amount + ". If it only counts, write not_compared: [visits.n]"}}
	}
	var b strings.Builder
	err := Combined{Stages: []Stage{doubt("explore", "2"), doubt("race", "384")}}.WriteSummary(&b, Terminal{}, HTMLFile)
	if got := b.String(); err != nil || strings.Count(got, "visits.n changed") != 1 || !strings.Contains(got, "remains. If it only counts") {
		t.Errorf("%v:\n%s", err, got)
	}
}

func TestOneLineDeclaresAllAmbiguousPlaces(t *testing.T) {
	asks := func(place string) string {
		return "It changed. If it only counts or logs, write not_compared: [" + place + "]"
	}
	got := Combined{Stages: []Stage{
		{Name: "explore", Open: []string{asks("log"), asks(`"Redis.q:id"`) + " (2 times)"}},
		{Name: "race", Open: []string{asks("hits") + ". " + asks(`"Redis.q:id"`), "interrupted"}},
	}}.view().Reasons
	if len(got) != 2 || !strings.Contains(got[0], `not_compared: [log, "Redis.q:id", hits]`) || got[1] != "race: interrupted" {
		t.Errorf("%q", got)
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
