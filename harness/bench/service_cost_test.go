package bench

import (
	"testing"
	"time"
)

func TestTheClaimHasAllStatementsForTheKeyBeforeTheWork(t *testing.T) {
	statement := func(text string, ms int) Statement {
		return Statement{Text: text, Claim: text == "claim", Times: Times{Mean: time.Duration(ms) * time.Millisecond}}
	}
	session, work := statement("session", 100), statement("work", 50)
	m := Measured{Traces: []Trace{{Kind: FirstRequest, Statements: []Statement{
		session, statement("sweep", 8), statement("claim", 2), statement("lock", 1), work, statement("complete", 9),
	}}}}
	if got := m.ClaimTime(); got != 110*time.Millisecond {
		t.Errorf("without a keyless request, the claim takes %v", got)
	}
	m.Traces = append(m.Traces, Trace{Kind: KeylessRequest, Statements: []Statement{session, work}})
	if slowest, _ := m.Slowest(); m.ClaimTime() != 11*time.Millisecond || slowest.Text != "complete" {
		t.Errorf("the claim takes %v, and the slowest statement is %q", m.ClaimTime(), slowest.Text)
	}
}
