package reports

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestWhatNoRunHasJudgedIsSaidOnceForEachReason(t *testing.T) {
	run := func(findings ...verdict.Finding) verdict.Run {
		return verdict.Run{Verdict: verdict.Verdict{Findings: findings}}
	}
	open := func(id, why string) verdict.Finding { return verdict.Finding{Invariant: id, Why: why, Addable: true} }
	var b strings.Builder
	err := terminal.WriteNotJudged(
		&b, terminal.Terminal{},
		run(open("a", "slow_body: missing"), open("b", "users: missing"), verdict.Finding{Invariant: "c", Why: "nothing can be done"}),
		run(open("a", "slow_body: missing"), open("d", "slow_body: missing"), verdict.Finding{Invariant: "b", Status: result.Held}),
	)
	if want := "Not checked: a, d: slow_body: missing\n"; err != nil || b.String() != want {
		t.Errorf("%q, %v, want %q", b.String(), err, want)
	}
}

func TestScenariosThatWereLeftOutForOneReasonShareALine(t *testing.T) {
	var b strings.Builder
	err := terminal.WriteNotRun(&b, terminal.Terminal{}, []terminal.NotRun{{Scenario: "outage", Why: "no start"}, {Scenario: "mismatch", Why: "no other_body"}, {Scenario: "crash", Why: "no start"}})
	if want := "Not run: outage, crash: no start\nNot run: mismatch: no other_body\n"; err != nil || b.String() != want {
		t.Errorf("%q, %v, want %q", b.String(), err, want)
	}
}
