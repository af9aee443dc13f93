package confirm

import (
	"context"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

type fakeTrials struct {
	Trials
	conditions Conditions
	startWipes bool
	restarts   int
}

func (f *fakeTrials) Conditions() Conditions                      { return f.conditions }
func (f *fakeTrials) VerifyRestart(context.Context) (bool, error) { return f.startWipes, nil }
func (*fakeTrials) Proved(context.Context, []string)              {}

func (f *fakeTrials) RestartNext(restart bool) {
	if restart {
		f.restarts++
	}
}

func TestAFailedCheckAfterARewindMustComeAgainOnNewProcesses(t *testing.T) {
	rewinds := Conditions{Rewinds: true}
	for name, c := range map[string]struct {
		trials     fakeTrials
		comesAgain bool
		restarts   int
		counts     bool
	}{
		"new keys":                {fakeTrials{}, false, 0, true},
		"a real mistake":          {fakeTrials{conditions: rewinds}, true, 1, true},
		"a cache in memory":       {fakeTrials{conditions: rewinds}, false, 1, false},
		"processes that are new":  {fakeTrials{conditions: Conditions{Rewinds: true, Restarts: true}}, false, 0, true},
		"a start that wipes data": {fakeTrials{conditions: rewinds, startWipes: true}, false, 0, true},
	} {
		findings := New(&c.trials)
		doubled := Finding{Violated: []schedule.Violation{{Invariant: "at-most-once"}}}
		counts, err := findings.ConfirmBy(t.Context(), doubled, func() (bool, error) { return c.comesAgain, nil })
		asks := len(findings.AskAboutUnproved()) > 0
		if err != nil || counts != c.counts || asks == counts || c.trials.restarts != c.restarts {
			t.Errorf("%s: counts %t and asks %t after %d restarts, error %v", name, counts, asks, c.trials.restarts, err)
		}
	}
}

func TestTheSchedulesOfARepetitionLeaveItsConfirmationToTheSearch(t *testing.T) {
	findings, mails := New(&fakeTrials{}), []effect.Place{{Table: "mails"}}
	counts, err := findings.ConfirmBy(t.Context(), Finding{Places: mails}, func() (bool, error) {
		again, err := findings.Confirm(t.Context(), Finding{Places: mails, Deferred: true})
		return !again && findings.Confirming(), err
	})
	if err != nil || !counts || !slices.Equal(findings.Deferred().Places, mails) {
		t.Errorf("counts %t, deferred %v, error %v", counts, findings.Deferred(), err)
	}
}
