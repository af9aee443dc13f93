package quick

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

const claims = "request: {path: /claims, body: '{}'}\nlock_lifetime: none\n"

func TestATestGoesOnAfterARefusedLoser(t *testing.T) {
	t.Parallel()
	got := test(t, describe(t, "", claims), "explore", "storm")
	got.wants(t, verdict.ExitViolated, "executed-not-refused")
	if got.stage(t, "storm"); !got.stage(t, "explore").Orders.Searched() {
		t.Errorf("the search did not go to its end:\n%s", got.summary)
	}
}

func TestASearchGoesOnToTheSecondOrderAndEndsTheTest(t *testing.T) {
	t.Parallel()
	got := test(t, describe(t, "looks-before-claim", claims), "explore", "storm")
	got.wants(t, verdict.ExitViolated, "at-most-once", "executed-not-refused")
	if s := got.stage(t, "explore").Orders.Schedule; !s.Outcome.Breaks("at-most-once") || !strings.Contains(got.summary, "Not run: storm") {
		t.Errorf("the counterexample is %+v:\n%s", s.Outcome.Violated, got.summary)
	}
}

func TestCrashPointsGoOnAfterAFindingThatDoublesNothing(t *testing.T) {
	t.Parallel()
	got := test(t, describe(t, "refuses-after-error", orders), "crash-points")
	got.wants(t, verdict.ExitViolated, "executed-not-refused")
	if s := got.stage(t, "crash-points"); len(s.Crashes.Points) < s.Points {
		t.Errorf("it ended after %q", pointsOf(*s.Crashes))
	}
}

func TestAnUnknownAnswerIsOneQuestionWithTheMeaningThatItsKeysShow(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ mistake, lines, recommended string }{
		"a 400 while it is in progress": {"says-processing", claims, `{try_again: [{status: 400, json: {"message": "still processing"}}]}`},
		"a success in other words":      {"", "request: {path: /cached, body: '{}'}\nnot_compared: [cache]\n", `{success: [{status: 200, json: {"message": "sent before"}}]}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := test(t, describe(t, c.mistake, c.lines), "explore", "race")
			got.wants(t, verdict.ExitInconclusive)
			got.stage(t, "race")
			recommends := func(f result.Fix) bool { return f.Recommended && f.Value == c.recommended }
			if asked := got.Result().Judge().Questions; len(asked) != 1 || !slices.ContainsFunc(asked[0].Fixes, recommends) {
				t.Errorf("want one question that recommends %s:\n%s", c.recommended, got.summary)
			}
			if strings.Contains(got.summary, "More time") {
				t.Errorf("time does not answer the question:\n%s", got.summary)
			}
		})
	}
}

func TestTheOrdersOfARequestsOwnStatementsAreCoverage(t *testing.T) {
	t.Parallel()
	got := test(t, describe(t, "writes-side-by-side", orders), "explore")
	got.wants(t, verdict.ExitHeld)
	if gaps := strings.Join(got.Result().Judge().NotChecked, "\n"); !strings.Contains(gaps, "sends at the same time") {
		t.Errorf("not checked: %s", gaps)
	}
}

func TestOnlyOneScheduleWaitsForADuplicateThatAlwaysFails(t *testing.T) {
	t.Parallel()
	got := test(t, describe(t, "fails-retries", orders+"recovers_within: 2s\n"), "explore", "race")
	got.wants(t, verdict.ExitViolated, "recovers", "someone-succeeds")
	waited, r := 0, got.stage(t, "explore").Orders
	for _, c := range r.Outcomes {
		if c.Outcome.Breaks("recovers") {
			waited += c.Count
		}
	}
	isInBoth := strings.Contains(got.summary, "recovers in explore") && strings.Contains(got.summary, "recovers, someone-succeeds in race")
	if waited != 1 || r.Schedules < 2 || !isInBoth || !strings.Contains(got.summary, "is always answered 500") {
		t.Errorf("%d of %d schedules have waited:\n%s", waited, r.Schedules, got.summary)
	}
}

func TestALockedFileThatOnlyTheTestSharesIsNoFinding(t *testing.T) {
	t.Parallel()
	got := test(t, describe(t, "locked-in {{data_dir}}", orders), "race")
	got.wants(t, verdict.ExitHeld)
	if gaps := strings.Join(got.Result().Judge().NotChecked, "\n"); !strings.Contains(gaps, "a locked SQLite database") {
		t.Errorf("not checked: %s", gaps)
	}
}

func TestATestEndsWithItsCheckIfTheRequestChangesNothing(t *testing.T) {
	t.Parallel()
	got := test(t, describe(t, "", "request: {path: /looks, body: '{}'}\n"))
	if got.wants(t, verdict.ExitInconclusive); !strings.Contains(got.summary, "the request changes nothing") || !strings.Contains(got.summary, "Nothing was tested") {
		t.Error(got.summary)
	}
}
