package run

import (
	"errors"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func verdictWith(status result.Status, key string) verdict.Verdict {
	f := verdict.Finding{Invariant: "at-most-once", Status: status}
	if status == result.Violated {
		f.Violations = []verdict.Violation{{Key: key}}
	}
	return verdict.Verdict{Findings: []verdict.Finding{f}}
}

func TestOnlyAPassOrTheHarmOfAKeyStandsAfterOtherTraffic(t *testing.T) {
	for name, c := range map[string]struct {
		verdict verdict.Verdict
		failed  error
		again   bool
	}{
		"a pass":                   {verdictWith(result.Held, ""), nil, false},
		"a doubled key":            {verdictWith(result.Violated, "k1"), nil, false},
		"that key, and then error": {verdictWith(result.Violated, "k1"), errors.New("disk full"), false},
		"wrong totals":             {verdictWith(result.Violated, ""), nil, true},
		"a doubt":                  {verdictWith(result.Inconclusive, ""), nil, true},
		"a serial control":         {verdict.Verdict{}, errNeedsOwn, true},
	} {
		if got := (&run{}).needsOwn(c.verdict, c.failed); got != c.again {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestAPassWithRefusedKeysDoesNotStandAfterOtherTraffic(t *testing.T) {
	if !(&run{wasRefused: true}).needsOwn(verdictWith(result.Held, ""), nil) {
		t.Error("it stands")
	}
}

func TestARepetitionDoesNotPassAfterAFailure(t *testing.T) {
	for first, want := range map[result.Status]int{result.Violated: verdict.ExitInconclusive, result.Inconclusive: verdict.ExitHeld} {
		again := doubted(verdict.Run{Verdict: verdictWith(result.Held, "")}, verdictWith(first, ""))
		if got := again.Verdict.Exit(); got != want || len(again.Doubts) != len(again.Verdict.Doubts) {
			t.Errorf("after %v: exit code %d, with %q", first, got, again.Doubts)
		}
	}
}
