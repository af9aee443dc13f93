package stages

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
)

// boardOf has a route for each name, and collects what its test tells.
func boardOf(told *[]string, names ...string) *board {
	o := Options{Tell: func(line string) { *told = append(*told, line) }}
	var routes []*route
	for _, name := range names {
		routes = append(routes, &route{Route: combined.Route{Name: name, Title: name}})
	}
	return newBoard(o, &clock{}, func(combined.Result) {}, routes)
}

func TestALogGetsTheEndOfARouteAsTheVerdictWordsIt(t *testing.T) {
	var told []string
	b := boardOf(&told, "POST /order", "POST /login", "POST /quote", "POST /other")
	b.o.Target.MayRepeat, b.o.Target.Untested = []string{"POST /login"}, []string{"POST /quote"}
	for i, route := range b.routes[:3] {
		b.set(route, combined.Result{Stages: []combined.Stage{{Name: "check", Fits: true, Repeats: []string{"orders"}}}})
		b.tellEndOf(route, i+1, 4)
	}
	want := []string{
		"? POST /order  has no key; a repetition changes orders again (1 of 4 routes)",
		"✓ POST /login  has no key; a repetition changes orders again (2 of 4 routes)",
		"– POST /quote  no verdict; the target file names it under untested (3 of 4 routes)",
	}
	if !slices.Equal(told, want) {
		t.Errorf("%q, want %q", told, want)
	}
}

type drawnTable struct {
	heldProgress
	rows [2]string
}

func (d *drawnTable) SetRow(n int, row string) { d.rows[n] = row }

func TestTheTableOfRoutesFillsAsStagesEnd(t *testing.T) {
	var told []string
	b, table := boardOf(&told, "POST /a", "POST /other"), new(drawnTable)
	b.showOn(table)
	b.set(b.routes[0], combined.Result{Stages: []combined.Stage{
		{Name: "check", Fits: true}, {Name: "explore", NotRun: interrupted}, {Name: "storm", NotRun: "thorough", LeftOut: true},
	}})
	b.tellEndOf(b.routes[0], 1, 2)
	want := [2]string{"– POST /a      running, 1 of 2 stages done", "– POST /other  waiting"}
	if table.rows != want || len(told) > 0 {
		t.Errorf("%q, want %q; the log has %q", table.rows, want, told)
	}
}

func TestARouteGetsNoTickWhileAnotherMayStillRaceIt(t *testing.T) {
	var told []string
	b, table := boardOf(&told, "POST /a", "POST /b"), new(drawnTable)
	b.notePairs(&routeFile{of: &route{Route: b.routes[1]}, Route: probe.Route{Rivals: []compete.Rival{{Name: "POST /a"}}}})
	b.showOn(table)
	check := combined.Stage{Name: "check", Fits: true}
	b.set(b.routes[0], combined.Result{Stages: []combined.Stage{check, {Name: "explore", Outcome: &result.Outcome{Coverage: result.Coverage{Tested: true}}}}})
	broken := schedule.Outcome{Violated: []schedule.Violation{{Invariant: "serializable", Pair: result.JoinNames("POST /b", "POST /a")}}}
	for _, c := range []struct {
		pairs combined.Stage
		want  string
	}{
		{combined.Stage{NotRun: interrupted}, "– POST /a  waiting for its pairs"},
		{combined.Stage{NotRun: "no other request succeeds on the same rows", LeftOut: true}, "✓ POST /a  no violation found"},
		{combined.Stage{Orders: &schedule.Result{Violating: 1, Schedule: &schedule.Schedule{Outcome: broken}}}, "✗ POST /a"},
	} {
		c.pairs.Name = combined.AllPairs
		b.set(b.routes[1], combined.Result{Stages: []combined.Stage{check, c.pairs}})
		if !strings.HasPrefix(table.rows[0], c.want) {
			t.Errorf("%q, want %q", table.rows[0], c.want)
		}
	}
}

func TestAQuestionIsToldOnceWhenItsStageEnds(t *testing.T) {
	var told []string
	shared := &probe.Test{Tell: func(line string) { told = append(told, line) }}
	user := &dialog{setup: &setup{plan: &plan{shared: shared}, route: &routeFile{of: &route{}}}}
	ended := &turn{exit: verdict.ExitInconclusive}
	ended.Name, ended.Fits, ended.Repeats = "check", true, []string{"orders"}
	ended.Ask(
		result.Question{Kind: result.AmbiguousPlace, Place: "logs", Text: "logs got a row. It may be a log.", Fixes: []result.Fix{{Field: "once"}}},
		result.Question{Kind: result.Unfinished, Text: "nobody can answer this"},
	)
	user.tellQuestions(ended)
	user.tellQuestions(ended)
	want := []string{"Question: logs got a row", "Question: It has no key, and does its work again when a request is repeated."}
	if !slices.Equal(told, want) {
		t.Errorf("%q, want %q", told, want)
	}
}
