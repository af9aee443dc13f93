package invariant

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestAGuessedSuccessProvesNoLossInARun(t *testing.T) {
	home, page := redirectTo("/"), reply{done: 50, status: 200, body: "<p>Sorry</p>"}
	run := func(session bool, rows int, told ...reply) Input {
		c := withControls(profile("ietf"), func(int) reply { return home })
		control := []contract.Received{{Route: contract.ServiceRoute, Status: home.status, Headers: home.headers}}
		contract.LearnExecutions(&c.Meanings, control, control, session)
		return struck(replies(c, rows, told...))
	}
	wantVerdict(t, "with its work", run(true, 1, home), verdict.ExitHeld, "")
	wantVerdict(t, "in a session", run(true, 0, home), verdict.ExitInconclusive, "success_or_error")
	wantVerdict(t, "without a session", run(false, 0, home), verdict.ExitViolated, "no execution")
	wantVerdict(t, "after a retry", run(true, 0, home, home.then(0, 60)), verdict.ExitViolated, "no execution")
	wantVerdict(t, "an error page", run(true, 1, page, home.then(0, 60)), verdict.ExitHeld, contract.AssumedOfPages)
	for undone, exit := range map[int]int{1: verdict.ExitInconclusive, 2: verdict.ExitViolated} {
		in := run(true, 1, home)
		in.Effects.Differences = []effect.Difference{{
			Place: effect.Place{Table: "parcels"}, Class: effect.Effect, During: effect.Tested, Usual: true, Undone: undone,
		}}
		wantVerdict(t, "one guess beside losses in the totals", in, exit, "")
	}
	flash := redirectTo("/").then(0, 60)
	flash.headers = append(flash.headers, "Set-Cookie: (not recorded)")
	wantVerdict(t, "only one answer sets a cookie", run(true, 1, flash, home.then(1, 80), home.then(2, 100)), verdict.ExitHeld, "")
}

func TestWordsAloneRecommendNoMeaningForARefusal(t *testing.T) {
	success, refusal := orderAnswer(7), reply{done: 20, status: 400, body: "perhaps a concurrent log-out"}
	c := withControls(oneEndpoint(contract.Spec{}).Contract(), orderAnswer)
	for want, told := range map[bool][]reply{false: {refusal}, true: {success, refusal.then(1, 10)}} {
		got := wantVerdict(t, "undeclared", replies(c, 1, told...), verdict.ExitInconclusive, "status 400").Questions
		if len(got) != 1 || got[0].Fixes[0].Recommended != want {
			t.Errorf("after %d attempts: %+v", len(told), got)
		}
	}
}

func TestAFaultExplainsNoEarlierAnswerAndNoLaterRetry(t *testing.T) {
	faults := FaultsOf(sequence([]history.Event{
		{Fault: &history.Fault{ID: 1, Phase: history.FaultBegan, AtNS: 10}},
		{Fault: &history.Fault{ID: 1, Phase: history.FaultHealed, AtNS: 20}},
	}, nil))
	got := [4]bool{faults.MayHaveMet(1, 9, false), faults.MayHaveMet(19, 25, true), faults.MayHaveMet(21, 25, false), faults.MayHaveMet(21, 25, true)}
	if got != [4]bool{false, true, true, false} {
		t.Errorf("before, during, after, and a retry after: %v", got)
	}
}
