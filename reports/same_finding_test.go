package reports

import (
	"net/http"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// explanationIn is the lines of the first finding from its heading to its command, without the steps and the spaces.
func explanationIn(t *testing.T, text string) (fields []string) {
	t.Helper()
	for _, label := range []string{"Expected", "Found", "Details", "Data", "Also", "Fault", "Code", "Cause", "Usual cause"} {
		if _, after, found := strings.Cut(text, "\n  "+label+"  "); found {
			line, _, _ := strings.Cut(after, "\n")
			fields = append(fields, label+" "+strings.TrimSpace(line))
		}
	}
	if len(fields) < 2 {
		t.Fatalf("no finding in:\n%s", text)
	}
	return fields
}

func TestExploreAndRunExplainAFindingAsATestDoes(t *testing.T) {
	rows := []history.Row{{In: "orders", ID: "1"}, {In: "orders", ID: "2"}}
	race, crash := recordedStage(t, "wallet-check-then-insert"), recordedStage(t, "shop-answer-saved-before-work")
	storm := failedRun("at-most-once", verdict.Violation{Harm: "2 new rows in orders instead of 1", Sentence: "It was saved twice.", Rows: rows})
	var raced, crashed, stormed strings.Builder
	for _, c := range []struct {
		stage Stage
		alone *strings.Builder
		err   error
	}{
		{race, &raced, terminal.WriteSchedule(&raced, race.Orders.Schedule)},
		{crash, &crashed, terminal.WriteCrashes(&crashed, *crash.Crashes)},
		{storm, &stormed, terminal.WriteSummary(&stormed, terminal.Terminal{}, *storm.Run)},
	} {
		var test strings.Builder
		err := Combined{Stages: []Stage{c.stage}}.WriteVerdict(&test, terminal.Terminal{}, model.HTMLFile)
		if err != nil || c.err != nil {
			t.Fatal(err, c.err)
		}
		wantParts(t, c.alone.String(), explanationIn(t, test.String())...)
		if strings.Contains(c.alone.String(), "FAILED a") {
			t.Errorf("a check has a line of its own:\n%s", c.alone)
		}
	}
}

func TestDoubledWorkIsNeverCalledOneExecution(t *testing.T) {
	doubled := schedule.Outcome{Executions: 1, Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
	if got := model.LeftBehind(doubled); got != "doubled work" {
		t.Error(got)
	}
}

func TestARaceWithoutSQLStepsGetsNoRowLock(t *testing.T) {
	r := violating(schedule.Violation{Invariant: "serializable", Sentence: "Both succeed."})
	r.Schedule.Outcome.Serial = &schedule.Comparison{Damage: schedule.WrongAmounts}
	got := summaryOf(t, Stage{Orders: r})
	wantParts(t, got, "in one conditional write")
	if strings.Contains(got, "FOR UPDATE") {
		t.Error(got)
	}
}

func TestLostWorkBehindA202IsBlamedOnItsJob(t *testing.T) {
	for status, advice := range map[int]string{http.StatusAccepted: "let a job that fails run again", http.StatusCreated: "answer after it"} {
		run := violatedRun()
		run.Cases = run.Cases[:1]
		lost := model.Mistake{Run: run, Finding: run.Verdict.Findings[0]}
		lost.Finding.Invariant = "acked-durable"
		run.Cases[0].Attempts[0].Status = status
		wantParts(t, lost.Advice(), advice)
	}
}
