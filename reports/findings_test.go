package reports

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
)

func wantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			t.Errorf("%q is missing:\n%s", part, text)
		}
	}
}

func TestAFindingLeadsWithItsHarmAndShowsBothRows(t *testing.T) {
	run := cleanRun()
	run.Verdict.Findings = []verdict.Finding{{Invariant: "at-most-once", Status: result.Violated, Violations: []verdict.Violation{{
		Harm: "20 new rows in orders instead of 16", Expected: "at most 16 new rows in orders", Seen: "20 new rows in orders",
		Rows: []history.Row{
			{Table: evidence.DriftTable, ID: "orders.rows"},
			{Table: "orders", ID: "7", Fields: map[string]string{"cart": "3"}},
			{Table: "orders", ID: "8", Fields: map[string]string{"cart": "3"}},
		},
	}}}}
	stage := Stage{Name: "race", Run: &run}
	got := summaryOf(t, stage)
	wantParts(t, got, "✗ 20 new rows in orders instead of 16 Rows", "s: 1 finding", "Rows in orders id 7 | 8 cart 3 | 3")
	if strings.Contains(got, "amount") || strings.Contains(got, "orders.rows") {
		t.Error(got)
	}
	var page bytes.Buffer
	if err := html.WriteTest(&page, (Combined{Stages: []Stage{stage}}).view()); err != nil {
		t.Fatal(err)
	}
	wantParts(t, page.String(), `<td class="mono">7</td><td class="mono">8</td>`)

	run.Verdict.Findings[0].Violations[0].Rows = run.Verdict.Findings[0].Violations[0].Rows[1:]
	run.Verdict.Findings[0].Violations[0].Repeated = true
	if got := summaryOf(t, stage); strings.Contains(got, "overlap") {
		t.Errorf("a repetition after the answer is called a race:\n%s", got)
	}
}

func TestAMinorFindingComesAfterTheMainQuestion(t *testing.T) {
	minor := recordedStage(t, "shop-duplicate-gets-500")
	minor.Orders.Schedule.Outcome.Violated[0].Witness = &schedule.Witness{Log: []string{"error: duplicate key"}}
	passed := slices.Repeat([]Stage{{Name: "race", Run: new(cleanRun())}}, 11)
	line := "accept: [{checks: [someone-succeeds], reason: clients retry}]"
	wantParts(t, summaryOf(t, append(passed, minor)...), "; nothing was executed twice or lost", "Log error: duplicate key", line)

	file, err := target.Parse("a.yaml", []byte("version: 6\nstart: {command: [x]}\nrequest: {path: /}\n"+line))
	if err != nil || (Combined{Stages: []Stage{minor}, Accept: file.Accept}).Exit() == verdict.ExitViolated {
		t.Errorf("the line does not accept the finding: %v", err)
	}
	asking := Stage{Name: "race", Run: new(cleanRun())}
	asking.Run.Verdict.Doubts = []string{"a fault struck nothing"}
	for _, other := range []Stage{
		asking,
		{Name: "race", NotRun: "the time was over"},
		{Name: "race", NotRun: combined.Skipped, LeftOut: true, Skipped: true},
		{Name: "crash-points", Crashes: &schedule.CrashResult{}, Points: 3},
		{Name: "check", Fits: true, Suspected: []string{"twice"}},
	} {
		if v := (Combined{Stages: []Stage{minor, other}}).view(); !strings.HasSuffix(v.Title, "lost work is not complete") {
			t.Errorf("%+v: %s", other, v.Title)
		}
	}
	if v := (Combined{Stages: []Stage{minor, recordedStage(t, "wallet-check-then-insert")}}).view(); v.Findings[0].Minor() || v.Title != v.Findings[0].Title {
		t.Error(v.Title)
	}
}

func TestAFailedRequestOfAScenarioHasTheLogLinesOfItsMoment(t *testing.T) {
	run, failed := cleanRun(), history.Ref{Op: 7, N: 1}
	run.Verdict.Findings = []verdict.Finding{{Invariant: "someone-succeeds", Status: result.Violated, Violations: []verdict.Violation{{
		Harm: "The loser of a race between duplicates was answered 500", Ops: []history.Ref{failed},
	}}}}
	run.Logged = []verdict.Logged{{Attempt: history.Ref{Op: 3, N: 1}, Lines: []string{"other"}}, {Attempt: failed, Lines: []string{"duplicate key"}}}
	wantParts(t, summaryOf(t, Stage{Name: "race", Run: &run}, Stage{Name: "in-flight", Run: &run}),
		"✗ The loser of a race between duplicates was answered 500", "1 finding; nothing was executed twice or lost", "Log duplicate key", "in race, in-flight")
}

func TestOnlyASumIsCalledAnAmountWhateverItsColumnIsNamed(t *testing.T) {
	for _, amount := range []bool{true, false} {
		total := verdict.Violation{Amount: amount, Rows: []history.Row{{Table: evidence.DriftTable, ID: "halls.rows"}}}
		m := model.Mistake{Finding: verdict.Finding{Invariant: "at-most-once", Violations: []verdict.Violation{total}}}
		if strings.Contains(m.Advice(), "amount") != amount {
			t.Errorf("%v: %s", amount, m.Advice())
		}
	}
}

func eachRecordedStage(t *testing.T, check func(name string, s Stage)) {
	files, err := os.ReadDir("testdata/mistakes")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if name, recorded := strings.CutSuffix(file.Name(), ".json.gz"); recorded {
			check(name, recordedStage(t, name))
		}
	}
}

func TestALongScheduleIsDrawnWithTheStepsThatMatter(t *testing.T) {
	s := recordedStage(t, "wallet-check-then-insert").Orders.Schedule
	idle := schedule.Taken{Step: schedule.Step{SQL: "SELECT 1"}}
	for n := range 30 {
		idle.Step.Params = []string{strings.Repeat("x", n)}
		s.Steps = append(s.Steps, idle)
	}
	view := model.NewScheduleView(s)
	drawing := html.NewScheduleDrawing(view, html.NarrowWidth)
	drawn := func(number int) bool { return !view.Steps[number-1].Folded }
	conflicts := model.ConflictingSteps(s)
	if len(conflicts) == 0 || slices.ContainsFunc(conflicts, func(n int) bool { return !drawn(n) }) || len(drawing.Boxes) > 8 {
		t.Errorf("%d boxes for the conflict %v", len(drawing.Boxes), conflicts)
	}
	if !slices.ContainsFunc(drawing.Labels, func(l html.TextLine) bool { return strings.HasPrefix(l.Text, "… steps") }) {
		t.Error("nothing stands for the folded steps")
	}
}

func TestNoScheduleIsSaidToBeNoRace(t *testing.T) {
	eachRecordedStage(t, func(name string, s Stage) {
		if got := summaryOf(t, s); strings.Contains(got, "no race") || strings.Contains(got, "exactly one order") {
			t.Errorf("%s:\n%s", name, got)
		}
	})
}

func TestTheLabelsOfALaneDoNotOverlap(t *testing.T) {
	for gap := int64(5); gap < 90; gap += 5 {
		var attempts []model.Attempt
		for n, sent := range []int64{0, gap, gap + 2, 100} {
			a := history.Attempt{N: n + 1, IntendedNS: sent, SentNS: sent, DoneNS: sent + 1}
			attempts = append(attempts, model.Attempt{Attempt: a, Label: "409 in progress"})
		}
		end := 0.0
		for _, b := range html.NewLane(attempts, html.NewTimeAxis([]int64{0, 101}, nil, html.Edge, 400), 0, 400).Boxes {
			from := float64(b.TextX)
			if b.Anchor == "end" {
				from -= html.TextWidth(b.Text)
			}
			if b.Text == "" {
				continue
			}
			if from < end {
				t.Errorf("with a gap of %d, %q begins at %.0f, before %.0f", gap, b.Text, from, end)
			}
			end = from + html.TextWidth(b.Text)
		}
	}
}

func TestATimelinePaintsARateLimitApartFromFailures(t *testing.T) {
	slots := []verdict.Slot{{ForNS: 1, Ended: map[string]int64{"rate-limited": 7, "failed": 2}}}
	want := []html.AnswerKey{{Label: "rate limit (429)", Fill: "fill-limited", Total: 7}, {Label: "failed (5xx)", Fill: "fill-failed", Total: 2}}
	if got := html.NewTimeline(verdict.Run{Timeline: slots}).Answers; !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
}

func TestWideRowsShowWhatNamesTheirOperationAndFoldTheRest(t *testing.T) {
	fields := map[string]string{"at": "2026-03-01T10:00:00.000001Z", "text": "Thank you, 1f3"}
	for _, flag := range strings.Fields("b c d e f g h") {
		fields[flag] = "0"
	}
	pair := model.NewRowPair(&schedule.Witness{Rows: []history.Row{{Table: "notes", ID: "7", Fields: fields}, {Table: "notes", ID: "8", Fields: fields}}})
	if pair.Lines[0][0] != "id" || pair.Lines[1][0] != "text" || len(pair.Lines) != model.PairLines || len(pair.More) != 10-model.PairLines {
		t.Errorf("%+v", pair)
	}
}

func TestADuplicateThatAlwaysGetsAnErrorHasAUsualCause(t *testing.T) {
	outcome := schedule.Outcome{Violated: []schedule.Violation{{Invariant: "recovers", Harm: "A duplicate of a finished request is always answered 500"}}}
	found := &schedule.Result{Schedules: 1, Steps: 2, Violating: 1, Schedule: &schedule.Schedule{Outcome: outcome}}
	wantParts(t, summaryOf(t, Stage{Name: "explore", Orders: found}), "The service finds the work done")
}

func TestTheCauseOfACrashIsTheErrorInItsLog(t *testing.T) {
	run := crashingRun()
	run.Crashes[0].LastError = "RangeError: no paper"
	wantParts(t, summaryOf(t, Stage{Name: "race", Run: &run}), "Cause The last error in server-1.log before the crash: RangeError: no paper")
}
