package reports

import (
	"bytes"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func drawn() *schedule.Schedule {
	look := schedule.Step{Actor: 0, Conn: 1, Kind: schedule.Statement, SQL: "SELECT 1 FROM keys WHERE key = $1"}
	run := schedule.Step{Actor: 1, Conn: 1, Kind: schedule.Execute, SQL: "INSERT INTO keys (key) VALUES ($1)", Params: []string{"$1 = 'k'"}}
	insert := schedule.Step{Actor: 0, Conn: 1, Kind: schedule.Execute, SQL: run.SQL}
	done := schedule.Step{Actor: 1, Conn: 1, Kind: schedule.Commit, SQL: run.SQL}
	return &schedule.Schedule{
		Actors: []string{"request 1", "request 2"},
		Steps: []schedule.Taken{
			{Step: look, Ended: []schedule.Ended{{Step: look, End: "answered", Tags: []string{"SELECT 0"}}}},
			{Step: run, Switch: true, Ended: []schedule.Ended{{Step: run, End: "answered", Tags: []string{"INSERT 0 1"}}}},
			{Step: insert, Switch: true, Blocked: []schedule.Blocked{{Step: insert, On: []int{1}}}},
			{
				Step: done, Ended: []schedule.Ended{{Step: done, End: "answered"}, {Step: insert, End: "answered", Code: "23505"}},
				Answers: []schedule.Answer{{Actor: 1, Status: 201, Class: "fresh"}, {Actor: 0, Class: "lost"}},
			},
		},
		Breaks:  4,
		Outcome: schedule.Outcome{Executions: 2, Answers: []string{"fresh", "lost"}, Record: "none", Violated: []schedule.Violation{{Invariant: "at-most-once", Sentence: "It ran twice."}}},
	}
}

const drawing = `    REQUEST 1                                       REQUEST 2
  1 SELECT 1 FROM keys WHERE key = $1
    -> no row
  2                                                 INSERT INTO keys (key) VALUES ($1)
                                                    $1 = 'k'
  3 INSERT INTO keys (key) VALUES ($1)
    ~ waits for request 2
  4 -> goes on: error 23505                         ✗ commits step 2
    = no answer                                     = 201 executed

✗ Step 4 does the harm: the same request was executed more than once
  Expected     at most 1 execution
  Found        2 executions
  Details      It ran twice.
  Cause        Idemstorm does not know the cause.
  Failed       at-most-once
`

func TestAScheduleIsDrawnAsLanes(t *testing.T) {
	var b bytes.Buffer
	if err := terminal.WriteSchedule(&b, drawn()); err != nil {
		t.Fatal(err)
	}
	if b.String() != drawing {
		t.Errorf("got\n%s\nwant\n%s", b.String(), drawing)
	}
}

func TestNoDrawingIsWiderThanTheTerminal(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s := drawn()
		words := rapid.StringMatching(`[a-z$()é,= ]{0,400}`)
		for i := range s.Steps {
			s.Steps[i].Step.SQL = words.Draw(rt, "sql")
		}
		s.Actors = append(s.Actors, make([]string, rapid.IntRange(0, 2).Draw(rt, "more"))...)
		s.Outcome.Violated[0].Sentence = words.Draw(rt, "sentence")
		var b bytes.Buffer
		if err := terminal.WriteSchedule(&b, s); err != nil {
			rt.Fatal(err)
		}
		for line := range strings.Lines(b.String()) {
			if n := ansi.StringWidth(line); n > model.Columns {
				rt.Fatalf("%d columns: %q", n, line)
			}
		}
	})
}

// What a request asks again and again takes one line. Steps that differ only in a value are all shown.
func TestRepeatedStepsAreDrawnOnce(t *testing.T) {
	s := &schedule.Schedule{Actors: []string{"request 1", "request 2"}}
	for _, sql := range []string{"INSERT 1", "SELECT status", "SELECT status", "SELECT status", "SELECT status", "INSERT 2", "INSERT 3", "INSERT 4", "INSERT 5"} {
		s.Steps = append(s.Steps, schedule.Taken{Step: schedule.Step{Actor: 1, SQL: sql}})
	}
	var drawn bytes.Buffer
	if err := terminal.WriteSchedule(&drawn, s); err != nil {
		t.Fatal(err)
	}
	if text := drawn.String(); strings.Count(text, "SELECT status") != 1 || !strings.Contains(text, "the same 3 more times") || strings.Count(text, "INSERT") != 5 {
		t.Error(text)
	}
	if steps := model.NewScheduleView(s).Steps; len(steps) != 6 || steps[2].Number != 6 || steps[1].Again == "" {
		t.Errorf("%+v", steps)
	}
}
