package reports

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// ofRoutes gives each stage a route of its own, after a check that has passed.
func ofRoutes(stages ...Stage) (c Combined) {
	for _, s := range stages {
		c.Routes = append(c.Routes, combined.Route{Name: s.Route, Title: s.Route})
		c.Stages = append(c.Stages, Stage{Name: "check", Route: s.Route, Fits: true}, s)
	}
	return c
}

func verdictOf(t *testing.T, c Combined) string {
	t.Helper()
	var b strings.Builder
	if err := c.WriteVerdict(&b, terminal.Terminal{Width: 80}, model.HTMLFile); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func violating(v schedule.Violation, actors ...string) *schedule.Result {
	outcome := schedule.Outcome{Violated: []schedule.Violation{v}}
	return &schedule.Result{Violating: 1, Schedules: 1, Schedule: &schedule.Schedule{Actors: actors, Outcome: outcome}}
}

func TestTheFindingOfAPairStandsAtBothRoutesUnlessItIsAccepted(t *testing.T) {
	const hold, sell, harm = "POST /hold", "POST /sell", "seats.state became both held and sold"
	v := schedule.Violation{Invariant: "serializable", Pair: hold + "; " + sell, Harm: harm, Sentence: harm + ". In row 4."}
	v.Parts.Repeats, v.Parts.Details = true, "In row 4."
	pair := violating(v, hold, sell)
	c := ofRoutes(Stage{Name: "compete", Route: hold, Orders: pair}, Stage{Name: "explore", Route: sell, Orders: new(orderedResult())})
	got := verdictOf(t, c)
	wantParts(t, got, "✗ "+hold+" "+harm, "✗ "+sell+" "+harm, "Details In row 4.", "2 routes failed")
	if strings.Count(got, "Details") != 1 {
		t.Error(got)
	}
	dir := t.TempDir()
	if err := c.Save(dir); err != nil {
		t.Fatal(err)
	}
	page, _ := os.ReadFile(filepath.Join(dir, model.HTMLFile))
	wantParts(t, string(page), "At once with "+hold, "At once with "+sell)

	c.Accept = []result.Accepted{{Checks: []string{"serializable"}, Routes: []string{hold}, Reason: "known"}}
	wantParts(t, verdictOf(t, c), "✓ "+sell+" passed")
}

func TestAShortTestShowsTheLimitsOfItsFileAndCountsThoseOfItsSearch(t *testing.T) {
	const ofFile, ofSearch = "work that comes late; effects_within waits for it", "a switch that did not come again"
	search := Stage{Name: "explore", Route: "POST /a", Orders: new(orderedResult()), NotChecked: []string{ofSearch}}
	api := ofRoutes(search)
	api.Depth, api.Stages[0].NotChecked = combined.Short, []string{ofFile}
	one := api
	one.Routes = nil
	for _, c := range []Combined{one, api} {
		got := verdictOf(t, c)
		wantParts(t, got, "Not checked: "+ofFile, "The report lists 1 limit of the search.")
		if strings.Contains(got, ofSearch) {
			t.Error(got)
		}
		dir := t.TempDir()
		if err := c.Save(dir); err != nil {
			t.Fatal(err)
		}
		page, _ := os.ReadFile(filepath.Join(dir, model.HTMLFile))
		wantParts(t, string(page), ofFile, ofSearch)
	}
}

func TestAnUnfinishedRouteIsNoQuestion(t *testing.T) {
	open := asking("race", "It changed by 2.", "visits.n")
	open.Route = "POST /a"
	stopped := combined.Stage{Name: "explore", Route: "POST /b"}
	stopped.Ask(result.Question{Kind: result.Interrupted, Text: "interrupted"})
	got := verdictOf(t, ofRoutes(open, Stage(stopped), Stage{Name: "explore", Route: "POST /c", NotRun: "the time was over"}))
	wantParts(t, got, "1 route with a question, 2 unfinished", "POST /b unfinished: interrupted", "POST /c unfinished: the time was over")
	if strings.Count(got, "interrupted") != 1 {
		t.Error(got)
	}
}

func TestAFindingSaysItsHarmOnceAndFollowsItsRow(t *testing.T) {
	const harm = "Purses.cents changed by 5 once more"
	update := func(change string) history.Row {
		return history.Row{In: "Purses", ID: "7", Fields: map[string]string{"cents": change}}
	}
	v := schedule.Violation{
		Invariant: "at-most-once", Harm: harm, Sentence: "It came late. So " + harm + ", as before.", Expected: "no change", Seen: harm,
		Witness: &schedule.Witness{Rows: []history.Row{update("0 → 5"), update("5 → 10")}},
	}
	v.Parts.Repeats, v.Parts.Details = true, "It came late."
	got := verdictOf(t, Combined{Stages: []Stage{{Name: "explore", Orders: violating(v)}}})
	wantParts(t, got, "Details It came late. Data Purses 7: cents 0 → 5 → 10", ": 1 finding")
	if strings.Count(got, "Purses.cents") != 1 {
		t.Error(got)
	}
}

func TestAHarmIsNotCutAtASemicolonOfItsData(t *testing.T) {
	v := schedule.Violation{Invariant: "serializable", Harm: "notes.text is a; b instead of c"}
	wantParts(t, verdictOf(t, ofRoutes(Stage{Name: "compete", Route: "POST /a", Orders: violating(v)})), "requests: "+v.Harm)
}

func TestTwoAnswersShowOnlyWhatDiffers(t *testing.T) {
	v := schedule.Violation{Invariant: "replay-fidelity", Expected: `201 {"id":1,"a":2,"b":3,"n":4}`, Seen: `201 {"id":1,"a":2,"b":3,"n":5}`}
	wantParts(t, summaryOf(t, Stage{Orders: violating(v)}), `Expected 201 {"id":1, …,"n":4}`, `Found 201 {"id":1, …,"n":5}`)
}

type narrowScreen struct{ strings.Builder }

func (*narrowScreen) Columns() int { return 80 }

func TestAScheduleFitsANarrowTerminal(t *testing.T) {
	var screen narrowScreen
	if err := terminal.WriteSchedule(&screen, racedResult().Schedule); err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(screen.String(), "\n") {
		if utf8.RuneCountInString(line) > 80 {
			t.Error(line)
		}
	}
}

func TestAPassOfSeveralRoutesSaysWhatWasDone(t *testing.T) {
	raced := &schedule.Result{Complete: true, Schedules: 9}
	c := ofRoutes(Stage{Name: "explore", Route: "POST /a", Orders: raced}, Stage{Name: "explore", Route: "POST /b", Orders: raced})
	for i := range c.Stages {
		if err := json.Unmarshal([]byte(`{"execution": {"effects": ["orders"]}, "did": ["retry", "race"]}`), &c.Stages[i]); err != nil {
			t.Fatal(err)
		}
	}
	wantParts(t, verdictOf(t, c), "Tried: a retry (2 routes); two at once (2 routes). In all: 18 races.", "2 routes passed")
}

func TestALongBodyIsFoldedAboveTheFindings(t *testing.T) {
	doubled := violating(schedule.Violation{Invariant: "at-most-once", Harm: "2 new rows in notes instead of 1"})
	for body, folded := range map[string]bool{`{"title": "a"}`: false, strings.Repeat("title: a\n", 9): true} {
		api := ofRoutes(Stage{Name: "explore", Route: "POST /notes", Orders: doubled})
		api.Routes[0].Request = "POST /notes\n" + body
		one := Combined{Request: api.Routes[0].Request, Stages: []Stage{{Name: "explore", Orders: doubled}}}
		for _, c := range []Combined{one, api} {
			dir := t.TempDir()
			if err := c.Save(dir); err != nil {
				t.Fatal(err)
			}
			page, _ := os.ReadFile(filepath.Join(dir, model.HTMLFile))
			if strings.Contains(string(page), "<summary>The body of POST /notes</summary>") != folded {
				t.Errorf("%d routes, with the body %q: folded must be %t", len(c.Routes), body, folded)
			}
		}
	}
}
