package verdict

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestAFailedGateComesAfterAViolationAndBeforeAnOpenCheck(t *testing.T) {
	held, open, broken := Finding{Status: result.Held}, Finding{Status: result.Inconclusive}, Finding{Status: result.Violated}
	slow := []Gate{{Status: result.Violated}}
	for name, c := range map[string]struct {
		verdicts []Verdict
		want     int
	}{
		"an open check":            {[]Verdict{{Findings: []Finding{held, open}, Gates: slow}}, ExitGate},
		"a phase was cut short":    {[]Verdict{{Findings: []Finding{held}, Doubts: []string{"bound"}, Gates: slow}}, ExitGate},
		"a violation":              {[]Verdict{{Findings: []Finding{broken}, Gates: slow}}, ExitViolated},
		"interrupted":              {[]Verdict{{Findings: []Finding{held}, Interrupted: true, Gates: slow}}, ExitInconclusive},
		"damaged":                  {[]Verdict{{Findings: []Finding{held}, Partial: true, Gates: slow}}, ExitInconclusive},
		"an open gate":             {[]Verdict{{Findings: []Finding{held}, Gates: []Gate{{Status: result.Inconclusive}}}}, ExitInconclusive},
		"another scenario is open": {[]Verdict{{Findings: []Finding{open}}, {Findings: []Finding{held}, Gates: slow}}, ExitGate},
		"another scenario fails":   {[]Verdict{{Findings: []Finding{broken}}, {Findings: []Finding{held}, Gates: slow}}, ExitViolated},
	} {
		if got := Exit(c.verdicts); got != c.want {
			t.Errorf("%s: exit code %d, want %d", name, got, c.want)
		}
	}
}

func TestTooManyErrorsAreNotCalledSlow(t *testing.T) {
	v := Verdict{Findings: []Finding{{Status: result.Held}}, Gates: []Gate{{Status: result.Violated, Samples: 100, Errors: &GateErrors{Count: 7, Limit: 0.01}}}}
	if !strings.Contains(v.Sentence(), "TOO MANY ERRORS") || !strings.Contains(v.Open()[0].Text, "7 of 100 requests, and the limit is 1 %") {
		t.Errorf("%s; %v", v.Sentence(), v.Open())
	}
}
