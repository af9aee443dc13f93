package quick

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
)

const refusesOtherBodies = "other_body: '{\"cents\": 5}'\nanswers: {mismatch: [422]}\n"

func TestACorrectServicePassesEveryStage(t *testing.T) {
	t.Parallel()
	all := []string{"check", "explore", "answers", "variations", "race", "crash-points", "mismatch", "storm", "outage", "crash"}
	got := test(t, load(t, "stores: {ROWS: memory}\n"+orders+refusesOtherBodies+"lock_lifetime: none\n", "MISTAKE: none"), all[1:]...)
	got.wants(t, verdict.ExitHeld)
	for _, name := range all {
		got.stage(t, name)
	}
}

func TestEachStageFindsItsMistake(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ stage, mistake, lines, check string }{
		{"crash-points", "two-commits", orders, "acked-durable"},
		{"crash-points", "new-key-for-each-call", refunds + bank, "at-most-once"},
		{"variations", "ignores-body", orders + refusesOtherBodies, "answer-mismatch"},
		{"mismatch", "ignores-body", orders + refusesOtherBodies, "mismatch-rejected"},
		{"storm", "forgets-key", orders, "at-most-once"},
	} {
		t.Run(c.stage+"/"+c.mistake, func(t *testing.T) {
			t.Parallel()
			test(t, describe(t, c.mistake, c.lines), c.stage).wants(t, verdict.ExitViolated, c.check)
		})
	}
}

func TestEveryReportShowsARace(t *testing.T) {
	t.Parallel()
	got := test(t, describe(t, "look-then-insert", orders), "explore")
	got.wants(t, verdict.ExitViolated, "at-most-once")
	wantSteps(t, got.stage(t, "explore").Orders.Schedule,
		"1 GET keys", "2 GET keys", "2 INSERT orders, PUT keys", "1 INSERT orders, PUT keys")
	shown := map[string]string{"the terminal": got.summary}
	for _, file := range []string{model.HTMLFile, model.JUnitFile, model.MarkdownFile, reports.SARIFFile} {
		shown[file] = string(must(os.ReadFile(filepath.Join(got.dir, file)))(t))
	}
	for where, text := range shown {
		if !strings.Contains(text, "INSERT orders, PUT keys") {
			t.Errorf("%s does not name the step that placed the second order:\n%s", where, text)
		}
	}
}

func TestAnAnswerGivesTheVerdictWithoutANewTest(t *testing.T) {
	t.Parallel()
	shop := describe(t, "counts-retries", orders)
	got := test(t, shop, "explore", "race")
	got.wants(t, verdict.ExitInconclusive)
	questions := got.Result().Judge().Questions
	if len(questions) != 1 || len(questions[0].Fixes) != 2 {
		t.Fatalf("want one question with two answers:\n%s", got.summary)
	}
	file := must(os.ReadFile(shop.File()))(t)
	exits := map[int]bool{}
	for _, fix := range questions[0].Fixes {
		if err := os.WriteFile(shop.File(), file, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := preflight.Declare(shop.File(), fix); err != nil {
			t.Fatal(err)
		}
		exits[must(stages.Rejudge(got.dir, ""))(t).Judge().Exit] = true
	}
	if !exits[verdict.ExitHeld] || !exits[verdict.ExitViolated] {
		t.Errorf("the answers give the exit codes %v, want a pass and a failure", exits)
	}
}

func TestACallWithoutOnceGetsOneQuestionAndOnlyIfItIsRepeated(t *testing.T) {
	t.Parallel()
	lines := refunds + strings.Replace(bank, "    once: [POST /transfers]\n", "", 1)
	test(t, describe(t, "", lines), "explore").wants(t, verdict.ExitHeld)
	got := test(t, describe(t, "new-key-for-each-call", lines), "explore")
	questions := got.Result().Judge().Questions
	if len(questions) != 1 || questions[0].Place != "POST /transfers at BANK_URL" || len(questions[0].Fixes) != 2 || questions[0].Fixes[0].Field != "once" {
		t.Errorf("want one question with both answers:\n%s", got.summary)
	}
}

func TestAnEventMayOvertakeTheAnswerToItsCall(t *testing.T) {
	t.Parallel()
	const lines = refunds + bank +
		`    webhooks: [{after: POST /transfers, path: /refunded, body: {event: "{{unique}}", transfer: "{{answer.id}}"}}]`
	got := test(t, describe(t, "drops-early-event", lines), "webhooks")
	got.wants(t, verdict.ExitViolated, "acked-durable")
	wantSteps(t, got.stage(t, "webhooks").Orders.Schedule,
		"1 GET keys", "1 POST /transfers", "2 GET refunds", "3 GET refunds", "1 INSERT keys, PUT refunds")
}

func TestAJobThatTwoProcessesRunNeedsAKey(t *testing.T) {
	t.Parallel()
	const lines = "request: {path: /payouts, body: '{\"cents\": {{number:100-900}}}'}\neffects_within: 500ms\n" + bank
	test(t, describe(t, "pays-without-key", lines), "explore").wants(t, verdict.ExitViolated, "at-most-once")
}

func TestARefusedRetryIsAskedAboutOnceAndPassesOnlyWithItsLine(t *testing.T) {
	t.Parallel()
	for mistake, status := range map[string]string{"refuses-retries": "409", "rejects-retries": "400"} {
		shop := describe(t, mistake, orders)
		got := test(t, shop, "explore", "race")
		got.wants(t, verdict.ExitInconclusive)
		asked := got.Result().Judge().Questions
		if len(asked) != 1 || !strings.Contains(asked[0].String(), "{does: refuses, status: ["+status+"]}") {
			t.Fatalf("want one question about %s:\n%s", status, got.summary)
		}
		if err := preflight.Declare(shop.File(), asked[0].Fixes[0]); err != nil {
			t.Fatal(err)
		}
		if again := must(stages.Rejudge(got.dir, ""))(t); again.Judge().Exit != verdict.ExitHeld {
			t.Errorf("with the line for %s: %q, %+v", status, again.Notes, again.Judge().Questions)
		}
	}
}
