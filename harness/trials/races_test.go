package trials

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
)

func TestThePageOfRacesHasALineForEachServiceAndTheFirstCounterexample(t *testing.T) {
	broken := Trial{Name: "lib-1.0", Invariant: "at-most-once", Because: "a/b#7: two requests both insert"}
	fixed := Trial{Name: "lib-1.1"}
	const id = "0b04714a-4a2b-40d0-8c52-a82d1f5e7c11"
	step := schedule.Step{Actor: 0, Conn: 1, Kind: schedule.Statement, SQL: `INSERT INTO "t_` + id + `"`}
	found := schedule.Result{First: 3, FirstAfter: time.Second, Schedules: 9, Took: time.Minute, Schedule: &schedule.Schedule{
		Actors:  []string{"request 1"},
		Steps:   []schedule.Taken{{Step: step, Answers: []schedule.Answer{{Status: 201, Class: "fresh", Trace: "abc1"}}}},
		Outcome: schedule.Outcome{Violated: []schedule.Violation{{Invariant: "at-most-once", Sentence: "Key " + id + " was executed twice."}}},
	}}
	results := []Result{
		{Trial: broken, Right: true, Violated: []string{"at-most-once"}, Orders: found, Luck: search.Luck{Attempts: 100, Hits: 4}},
		{Trial: broken, Right: true, Violated: []string{"at-most-once"}, Orders: found, Luck: search.Luck{Attempts: 100, Hits: 1}},
		{Trial: fixed, Right: true, Orders: schedule.Result{Schedules: 12, Took: 2 * time.Second}},
		{Trial: fixed, Doubts: []string{"slow"}, Orders: schedule.Result{Schedules: 11, Took: time.Second}},
		{Trial: fixed, Right: true, Orders: schedule.Result{Schedules: 12, Took: time.Second}},
	}
	lines, err := NewRaces([]Trial{broken, fixed, broken, fixed}, results)
	if err != nil {
		t.Fatal(err)
	}
	var page strings.Builder
	if err := (Races{About: "# Races\n", Command: "make races", Lines: lines}).Write(&page); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| lib-1.0 | [a/b#7](https://github.com/a/b/issues/7) | failed: at-most-once | 2 of 2 | 3 | 1.00 s (1.00 s) | 5 of 200 | [below](#lib-10) |\n",
		"| lib-1.1 | – | passed | 2 of 3 | 12 | 1.00 s (2.00 s) | – | – |\n",
		"## lib-1.0\n\n[a/b#7](https://github.com/a/b/issues/7): two requests both insert.\n\n```\n",
		`INSERT INTO "t_…"`, "Key … was executed twice.",
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if strings.Contains(page.String(), "abc1") || strings.Contains(page.String(), id) || strings.Contains(page.String(), "## lib-1.1") {
		t.Errorf("the page has generated ids, or a section without a counterexample")
	}
	if t.Failed() {
		t.Log(page.String())
	}
}
