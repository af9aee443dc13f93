package reports

import (
	"errors"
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
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

const seenTwice = "2 new rows in orders instead of 1."

// tiered is the short test of a route, in which some stages have passed and the others have not begun. It has no pairs.
func tiered(route string, passed int) []Stage {
	crashed := &schedule.CrashResult{Points: make([]schedule.CrashPoint, 3)}
	stages := []Stage{
		{Name: "check", Tier: 1, Fits: true},
		{Name: "explore", Tier: 1, Orders: &schedule.Result{Complete: true, Likeliest: true, Schedules: 4}},
		{Name: "crash-points", Tier: 2, Crashes: crashed, Points: 3},
		{Name: "compete", Tier: 3, NotRun: "no row is shared", LeftOut: true},
		{Name: "all-orders", Tier: 4, Orders: &schedule.Result{Complete: true, Schedules: 9}},
		{Name: "kills", Tier: 4, Crashes: crashed, Points: 3},
	}
	for i, s := range stages {
		if i >= passed && !s.LeftOut {
			stages[i] = Stage{Name: s.Name, Tier: s.Tier, NotRun: "interrupted"}
		}
		stages[i].Route = route
	}
	return stages
}

// changed gives the n-th stage a result, and questions.
func changed(stages []Stage, n int, orders *schedule.Result, questions ...result.Question) []Stage {
	s := combined.Stage(stages[n])
	s.NotRun, s.Orders = "", orders
	s.Ask(questions...)
	stages[n] = Stage(s)
	return stages
}

func unconfirmedRoute(route string) []Stage {
	seen := &schedule.Result{Schedules: 2}
	seen.SetDoubts(verdict.Ask(result.Question{
		Kind: result.Unconfirmed, Owner: "at-most-once", Text: seenTwice + " The test ended before it could confirm that; run it again",
	}))
	return changed(tiered(route, 4), 4, seen, result.Question{Kind: result.Interrupted, Text: "interrupted"})
}

func failedRoute(route string) []Stage {
	return changed(tiered(route, 1), 1, violating(schedule.Violation{Invariant: "at-most-once", Harm: "2 payouts instead of 1"}))
}

func askingRoute(route string) []Stage {
	question := result.Question{Kind: result.AmbiguousPlace, Place: "visits.n", Text: "It changed by 2."}
	return changed(tiered(route, 3), 1, &schedule.Result{Complete: true, Schedules: 4}, question)
}

func ofTiers(routes ...[]Stage) Combined {
	c := Combined{Name: "shop", Depth: combined.Short, Stages: slices.Concat(routes...)}
	for _, stages := range routes {
		if name := stages[0].Route; name != "" {
			c.Routes = append(c.Routes, combined.Route{Name: name, Title: name})
		}
	}
	return c
}

// formatsOf has the text of both summaries and of each file, by their names.
func formatsOf(t *testing.T, c Combined) map[string]string {
	t.Helper()
	dir := t.TempDir()
	var verbose strings.Builder
	if err := errors.Join(c.Save(dir), c.WriteSummary(&verbose, terminal.Terminal{}, model.HTMLFile)); err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{"terminal": verdictOf(t, c), "verbose": verbose.String()}
	for _, file := range []string{model.HTMLFile, model.MarkdownFile, model.JUnitFile} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil {
			t.Fatal(err)
		}
		texts[file] = string(text)
	}
	return texts
}

func TestAStoppedRouteNamesTheTiersThatItHasPassed(t *testing.T) {
	late := tiered("", 2)
	late[2].NotRun, late[2].OutOfTime = "the time was over", true
	cut := changed(tiered("", 1), 1, &schedule.Result{Schedules: 1}, result.Question{Kind: result.Interrupted, Text: "interrupted"})
	for want, stages := range map[string][]Stage{
		"interrupted; passed so far: retries and races, failures between effects": tiered("", 5),
		"the time was over; passed so far: retries and races":                     late,
		"interrupted": cut,
		"interrupted; passed so far: failures between effects": askingRoute(""),
	} {
		named := slices.Clone(stages)
		for i := range named {
			named[i].Route = "POST /a"
		}
		for _, c := range []Combined{ofTiers(stages), ofTiers(named, failedRoute("POST /b"))} {
			for format, text := range formatsOf(t, c) {
				wantParts(t, text, "nfinished: "+want)
				if strings.Contains(text, want+",") || strings.Contains(text, want+"; passed") {
					t.Errorf("%s names a further tier:\n%s", format, text)
				}
			}
		}
	}
}

func TestAStoppedTestOfAnEarlierReleaseNamesNoTier(t *testing.T) {
	stages := tiered("POST /a", 3)
	for i := range stages {
		stages[i].Tier = 0
	}
	for format, text := range formatsOf(t, ofTiers(stages)) {
		if !strings.Contains(text, "unfinished: interrupted") || strings.Contains(text, "so far") {
			t.Errorf("%s:\n%s", format, text)
		}
	}
}

func TestAnUnconfirmedViolationIsNeverNoViolation(t *testing.T) {
	suspected := tiered("", 1)
	suspected[0].Suspected = []string{seenTwice}
	for _, c := range []Combined{ofTiers(unconfirmedRoute("")), ofTiers(suspected), ofTiers(unconfirmedRoute("POST /a"), tiered("POST /b", 6))} {
		for format, text := range formatsOf(t, c) {
			wantParts(t, text, "seen and not confirmed", seenTwice)
			if strings.Contains(strings.ToLower(text), "no violation") || c.Exit() != verdict.ExitInconclusive {
				t.Errorf("%s, with exit code %d:\n%s", format, c.Exit(), text)
			}
		}
	}
}

func TestATierHasOneLine(t *testing.T) {
	api := ofTiers(tiered("POST /a", 6), tiered("POST /b", 2), failedRoute("POST /c"), askingRoute("POST /d"), unconfirmedRoute("POST /e"))
	accepted := ofTiers(failedRoute(""))
	accepted.Accept = []result.Accepted{{Checks: []string{"at-most-once"}, Reason: "known"}}
	keyless := ofTiers(tiered("POST /a", 6))
	keyless.Stages[0].Repeats = []string{"orders"}
	for _, c := range []struct {
		Combined
		tier combined.Tier
		want string
	}{
		{api, 1, "Retries and races: 3 of 5 routes passed, 1 failed, 1 has a question."},
		{api, 2, "Failures between effects: 3 of 4 routes passed, 1 is unfinished."},
		{api, 3, ""},
		{api, 4, "All orders, kills and variations: 1 of 4 routes passed, 1 has an unconfirmed violation, 2 are unfinished."},
		{keyless, 1, "Retries and races: 0 of 1 route passed, 1 has a question."},
		{ofTiers(tiered("", 2)), 1, "Retries and races: passed."},
		{ofTiers(tiered("", 6)), 3, ""},
		{ofTiers(failedRoute("")), 1, "Retries and races: failed."},
		{ofTiers(failedRoute("")), 2, ""},
		{accepted, 1, "Retries and races: only accepted findings."},
	} {
		if got := c.TierLine(c.tier); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestAPairFailsItsTierAtBothRoutes(t *testing.T) {
	first := tiered("POST /a", 3)
	first[3].LeftOut = false
	pair := violating(schedule.Violation{Invariant: "serializable", Pair: "POST /a; POST /b"}, "POST /a", "POST /b")
	wantParts(t, ofTiers(changed(first, 3, pair), tiered("POST /b", 3)).TierLine(3), "0 of 2 routes passed, 2 failed.")
}

func TestAFindingIsTheSameInEitherPartOfItsStage(t *testing.T) {
	broken := recordedStage(t, "shop-answer-saved-after-commit").Crashes
	var first model.Alert
	for _, parts := range [][]int{{2}, {5}, {2, 5}} {
		c, dir := ofTiers(tiered("", 6)), t.TempDir()
		for _, n := range parts {
			c.Stages[n].Crashes = broken
		}
		alerts := c.Alerts()
		if len(alerts) != 1 {
			t.Fatalf("in %v: %+v", parts, alerts)
		}
		if first == (model.Alert{}) {
			first = alerts[0]
		}
		saveErr := c.Save(dir)
		suites, err := reader.IngestFile(filepath.Join(dir, model.JUnitFile))
		if err := errors.Join(saveErr, err); err != nil {
			t.Fatal(err)
		}
		cases := suites[0].Tests
		if alerts[0] != first || len(cases) != 4 || cases[2].Name != "crash-points" || cases[2].Status != reader.StatusFailed {
			t.Errorf("in %v: %+v, and JUnit has %+v", parts, alerts[0], cases)
		}
	}
}

func TestTheLikeliestRacesClaimNoBound(t *testing.T) {
	var page strings.Builder
	if err := html.WriteExplorationHTML(&page, *tiered("", 2)[1].Orders); err != nil {
		t.Fatal(err)
	}
	wantParts(t, page.String(), "Only the likeliest races: 4 of them run")
	for _, claim := range []string{"preemptions", "interleavings", "no order of"} {
		if strings.Contains(page.String(), claim) {
			t.Errorf("the page has %q", claim)
		}
	}
}

func TestMoreTimeAddsTheCrashPointsOfBothParts(t *testing.T) {
	c := ofTiers(tiered("", 6))
	c.Stages[2].Points, c.Stages[2].OutOfTime = 5, true
	c.Stages[5].Points, c.Stages[5].OutOfTime = 5, true
	wantParts(t, verdictOf(t, c), "More time would add: 4 crash points.")
}
