package reports

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestAConsumerIsDescribedInItsOwnWordsAndKeepsItsNames(t *testing.T) {
	const own = "INSERT INTO log VALUES (1)"
	crashes := schedule.CrashResult{
		Actors: []string{"delivery 1"}, Violating: 1,
		Steps: []schedule.Step{{Store: "sqs", Role: schedule.Delivers, SQL: "DELIVER from in"}, {Kind: schedule.Statement, SQL: own, Writes: true}},
		Points: []schedule.CrashPoint{{
			Step: 2, Kind: schedule.Statement, SQL: own, Fault: "cut-before", Saw: "try-again", Final: "done", Tries: 2,
			Outcome: schedule.Outcome{Violated: []schedule.Violation{invariant.AnsweredUnsaved(contract.StatusAcknowledged)}},
		}},
		Ledger: result.Ledger{{Place: "dead letters in the request returned 291", Account: result.AccountHarmless, Rule: result.RuleDeadLetter, Changes: 3}},
	}
	c, dir := Combined{Consumer: true, Stages: []Stage{{Name: "crash-points", Crashes: &crashes}}}, t.TempDir()
	var summary strings.Builder
	if err := c.WriteSummary(&summary, terminal.Terminal{}, model.HTMLFile); err != nil {
		t.Fatal(err)
	}
	if err := c.Save(dir); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(dir, model.HTMLFile))
	if err != nil {
		t.Fatal(err)
	}
	_, body, _ := strings.Cut(string(page), "<main")
	for _, text := range []string{summary.String(), body} {
		text = strings.Join(strings.Fields(text), " ")
		for _, want := range []string{
			"A message was acknowledged before its work was saved",
			"The delivery was requeued, and the last one was acknowledged",
			"Dead letters in the request returned 291: 3 messages",
		} {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing:\n%s", want, text)
			}
		}
		if text = strings.ReplaceAll(text, "the request returned", ""); strings.Contains(text, "request") || strings.Contains(text, "client") {
			t.Errorf("it has a word of HTTP:\n%s", text)
		}
	}
}

func TestTheScenarioOfAConsumerShowsNothingOfHTTP(t *testing.T) {
	ofHTTP := regexp.MustCompile(`(?i)\b(requests?|answer(s|ed)?|[25]xx|503|[245]9[12]|POST)\b`)
	markup := regexp.MustCompile(`(?s)<style.*?</style>|<[^>]*>`)
	run, outage := violatedRun(), outageRun()
	run.Consumer, run.Summary, run.Faults, run.Windows = true, "", outage.Faults, outage.Windows
	run.Timeline = []verdict.Slot{{ForNS: ms(100), Ended: map[string]int64{"done": 3, "try-again": 2, "lost": 1}}}
	run.Latency = []stats.Summary{sampleSeries(stats.All, stats.Response, 900, 2), sampleSeries("target try-again", stats.Response, 900, 2)}
	run.Verdict.Gates, run.Verdict.Findings = nil, []verdict.Finding{
		{Invariant: "someone-succeeds", Status: result.Held, Looked: 5, Unit: "answers"},
		{Invariant: "at-most-once", Status: result.Violated, Violations: []verdict.Violation{{Ops: []history.Ref{{Op: 1}}}}},
	}
	run.Cases = []verdict.Case{{
		Operation: order(1, 0), Answers: []string{"lost", "try-again", "done"},
		Attempts: []history.Attempt{
			lost(1, 1, 1, 0, 1, history.CauseReset), answered(1, 2, 1, 2, 3, contract.StatusReturned, ""),
			answered(1, 3, 2, 4, 5, contract.StatusAcknowledged, ""),
		},
	}}
	for i := range run.Windows {
		run.Windows[i].BackWhy = ""
	}
	for _, format := range []string{".html", ".md", ".txt"} {
		text := markup.ReplaceAllString(rendered(t, format, run), " ")
		for _, at := range ofHTTP.FindAllStringIndex(text, -1) {
			t.Errorf("%s: %q", format, text[max(0, at[0]-40):min(len(text), at[1]+40)])
		}
		for _, want := range []string{"deliveries", "acknowledged", "requeued", "not settled"} {
			if !strings.Contains(text, want) {
				t.Errorf("%s lacks %q", format, want)
			}
		}
	}
	if run.Cases[0].Operation.Method == "" {
		t.Error("the report has changed its run")
	}
}
