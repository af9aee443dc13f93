package reports

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func failedRun(invariant string, v verdict.Violation) Stage {
	run := cleanRun()
	run.Verdict.Findings = []verdict.Finding{{Invariant: invariant, Status: result.Violated, Violations: []verdict.Violation{v}}}
	return Stage{Name: "race", Run: &run}
}

func TestRowsShowTheirOwnTableAndColumns(t *testing.T) {
	row := func(in, id string, fields ...string) history.Row {
		r := history.Row{Table: "executions", In: in, ID: id, Fields: map[string]string{}}
		for pair := range slices.Chunk(fields, 2) {
			r.Fields[pair[0]] = pair[1]
		}
		return r
	}
	for want, rows := range map[string][]history.Row{
		"in payments id 7 | 8 cents 5 | 5":  {row("payments", "7", "id", "7", "cents", "5"), row("payments", "8", "id", "8", "cents", "5")},
		"in seats number a | b table 4 | 4": {row("seats", `"a"`, "number", "a", "table", "4"), row("seats", `"b"`, "number", "b", "table", "4")},
		"in stock (row) 3 left 9 → 7":       {row("stock", "3", "left", "9 → 7")},
		"in evidence.executions id 7 key k": {row("", "7", "key", "k")},
	} {
		lines := model.NewRowPair(&schedule.Witness{Rows: rows}).FirstLines(80)
		if got := strings.Join(strings.Fields(strings.Join(lines, " ")), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestASummaryWithLittleRoomStillShowsTheSecondCall(t *testing.T) {
	const call = "POST /2010-04-01/Accounts/ACmadeup/Messages.json at texts.example"
	sent := history.Row{Table: call, In: call, Fields: map[string]string{
		"body.Body": "See you at ten", "body.To": "+15005550001", "method": "POST", "path": "/Messages.json",
	}}
	v := schedule.Violation{
		Invariant: "at-most-once", Called: true, Harm: "2 calls instead of 1", Expected: "1 call of " + call, Seen: "2 calls of " + call,
		Sentence: "2 calls instead of 1.", Witness: &schedule.Witness{Rows: []history.Row{sent, sent}},
	}
	v.Parts.Repeats = true
	finding := model.OutcomeFinding(schedule.Outcome{Violated: []schedule.Violation{v}}, "", contract.WordsOf(false))
	s := terminal.Screenful{Printer: terminal.NewPrinter(terminal.Terminal{}), Room: 6}
	if !s.FitFinding(finding) || strings.Count(s.Text.String(), "See you at ten") != 2 {
		t.Error(s.Text.String())
	}
}

func TestADiscardedMessageIsNotBlamedOnAnEarlyAcknowledgement(t *testing.T) {
	run := failedRun("acked-durable", verdict.Violation{Ops: []history.Ref{{Op: 1}}}).Run
	run.Consumer, run.Cases = true, []verdict.Case{{
		Operation: order(1, 0), Answers: []string{"done"}, Attempts: []history.Attempt{answered(1, 1, 1, 0, 1, contract.StatusDiscarded, "")},
	}}
	if got := model.RunFindings(*run); len(got) != 1 || got[0].Cause != model.DiscardsMessage {
		t.Errorf("%+v", got)
	}
}

func TestThePageAndTheTerminalBothSayNoRow(t *testing.T) {
	r := racedResult()
	r.Schedule.Steps[0].Ended[0].Tags = []string{"SELECT 0"}
	var text, page bytes.Buffer
	if terminal.WriteSchedule(&text, r.Schedule) != nil || html.WriteExplorationHTML(&page, r) != nil {
		t.Fatal("the schedule was not written")
	}
	for _, got := range []string{text.String(), page.String()} {
		if !strings.Contains(got, "no row") || strings.Contains(got, "SELECT 0") || strings.Contains(got, "INSERT 0 1") {
			t.Error(got)
		}
	}
}

func TestEveryFindingHasACauseOrSaysThatNoneIsKnown(t *testing.T) {
	unexplained := schedule.Outcome{Violated: []schedule.Violation{{Invariant: "always", Sentence: "A row came."}}}
	orders := schedule.Result{Violating: 1, Schedules: 1, Schedule: &schedule.Schedule{Outcome: unexplained}}
	crashes := schedule.CrashResult{Violating: 1, Points: []schedule.CrashPoint{{Step: 1, Outcome: unexplained}}}
	run := failedRun("always", verdict.Violation{Sentence: "A row came."})
	for _, s := range []Stage{{Orders: &orders}, {Crashes: &crashes}, {Orders: &schedule.Result{Afterwards: unexplained.Violated}}, run} {
		wantParts(t, summaryOf(t, s), "Cause "+model.NoCause)
	}
	for name, write := range map[string]func(*bytes.Buffer) error{
		"schedule":     func(b *bytes.Buffer) error { return terminal.WriteSchedule(b, orders.Schedule) },
		"orders page":  func(b *bytes.Buffer) error { return html.WriteExplorationHTML(b, orders) },
		"crashes":      func(b *bytes.Buffer) error { return terminal.WriteCrashes(b, crashes) },
		"crashes page": func(b *bytes.Buffer) error { return html.WriteCrashHTML(b, crashes) },
		"run":          func(b *bytes.Buffer) error { return terminal.WriteSummary(b, terminal.Terminal{}, *run.Run) },
		"run page":     func(b *bytes.Buffer) error { return html.WriteHTML(b, *run.Run) },
	} {
		var b bytes.Buffer
		if err := write(&b); err != nil || !strings.Contains(b.String(), model.NoCause) {
			t.Errorf("%s: %v\n%s", name, err, &b)
		}
	}
}

func TestAResultOfNoSerialOrderGetsItsUsualCause(t *testing.T) {
	r := violating(schedule.Violation{Invariant: "serializable", Sentence: "Both succeed."})
	r.Schedule.Outcome.Serial = &schedule.Comparison{Damage: schedule.WrongAmounts}
	wantParts(t, summaryOf(t, Stage{Orders: r}), "Details Both succeed.", "Usual cause A request reads")
}

func TestLostWorkIsNeverCalledAnExecution(t *testing.T) {
	s := recordedStage(t, "shop-answer-saved-before-work")
	for i := range s.Crashes.Points {
		s.Crashes.Points[i].Outcome.Executions = 1 // as when only the key is counted
	}
	var text, page bytes.Buffer
	if terminal.WriteCrashes(&text, *s.Crashes) != nil || html.WriteCrashHTML(&page, *s.Crashes) != nil {
		t.Fatal("the crash points were not written")
	}
	wantParts(t, text.String(), "lost work ✗")
	wantParts(t, page.String(), "Result: lost work.")
	if got := (Combined{Stages: []Stage{s}}).view().Findings[0].Cause; !strings.Contains(got, "but work was lost") || strings.Contains(got, "execut") {
		t.Error(got)
	}
}

func TestAPlaceThatMayBeALogDoesNotLeadATest(t *testing.T) {
	log := failedRun("at-most-once", verdict.Violation{Harm: "2 notes", Offer: result.Fix{If: "it is a log", Field: result.FieldNotCompared}})
	money := failedRun("acked-durable", verdict.Violation{Harm: "no payment"})
	if got := (Combined{Stages: []Stage{log, money}}).view().Title; got != "no payment" {
		t.Error(got)
	}
}

func TestTheAdviceOfAScenarioTellsACallFromATableOfThatName(t *testing.T) {
	total := history.Row{Table: evidence.DriftTable}
	own := verdict.Violation{Repeated: true, Rows: []history.Row{{Table: "charges", In: "charges"}}}
	wantParts(t, summaryOf(t, failedRun("at-most-once", own)), "in the same transaction")
	wantParts(t, summaryOf(t, failedRun("at-most-once", verdict.Violation{Repeated: true, Called: true})), "Check the key before the call")
	wantParts(t, summaryOf(t, failedRun("acked-durable", verdict.Violation{Called: true, Rows: []history.Row{total}})), "No transaction can hold a call")
}

func TestAScenarioNamesAnotherProcessOnlyIfBothExecutionsAreKnown(t *testing.T) {
	sent := func(replica int, class, body string) model.Attempt {
		return model.Attempt{Attempt: history.Attempt{Replica: replica, Body: []byte(body)}, Class: class}
	}
	for name, c := range map[string]struct {
		attempts []model.Attempt
		other    bool
	}{
		"two processes":      {[]model.Attempt{sent(1, "done", "ok"), sent(2, "done", "ok")}, true},
		"one process":        {[]model.Attempt{sent(1, "done", "7"), sent(1, "done", "8")}, false},
		"answers of its own": {[]model.Attempt{sent(1, "done", "7"), sent(1, "done", "7"), sent(2, "done", "8")}, true},
		"a replay elsewhere": {[]model.Attempt{sent(1, "fresh", "7"), sent(2, "replay", "7 again"), sent(1, "fresh", "8")}, false},
		"equal answers":      {[]model.Attempt{sent(1, "done", "ok"), sent(1, "done", "ok"), sent(2, "done", "ok")}, false},
	} {
		if got := (model.Example{Attempts: c.attempts}).OtherProcess(); (got == cause.OtherProcess) != c.other {
			t.Errorf("%s: %q", name, got)
		}
	}
}
