//go:build live

package live

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// The answer of answer-saved-late is saved after the payment, so only a late crash point shows it. That key is parked.
func TestSlowClaimsExpireTogetherAndHideNoSecondPayment(t *testing.T) {
	t.Parallel()
	for mistake, exit := range map[string]int{"": verdict.ExitHeld, "answer-saved-late": verdict.ExitViolated} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			service := targetOf(t, "testdata/payments/payments.yaml", "MISTAKE", mistake, "./payments", built(t, "payments"),
				"-lock-lifetime, 400ms", "-lock-lifetime, 2500ms", "lock_lifetime: 400ms", "version: 6")
			got, err := open(t, rig.Options{Target: service, Quiet: quietFor}).Crash(t.Context(), crashes.Options{Faults: []string{"cut-before"}})
			if err != nil || got.Exit() != exit || len(got.Points) != len(got.Steps) {
				t.Fatalf("%v: %s %q; %d points for %d steps", err, got.Sentence(), got.Open, len(got.Points), len(got.Steps))
			}
			together := slices.ContainsFunc(got.Notes, func(note string) bool { return strings.Contains(note, "while other crash points ran") })
			if mistake == "" && !together {
				t.Errorf("no key was parked: %q", got.Notes)
			}
		})
	}
}

func TestAServerThatServesNoMoreAfterSeveralFaultsIsStartedAgain(t *testing.T) {
	t.Parallel()
	service := targetOf(t, "testdata/payments/payments.yaml", "MISTAKE", "pool-leaks", "./payments", built(t, "payments"))
	got, err := open(t, rig.Options{Target: service, Quiet: quietFor}).Crash(t.Context(), crashes.Options{Faults: []string{"cut-before"}})
	said := strings.Contains(strings.Join(got.NotChecked, " "), "answered no more requests")
	if err != nil || got.Exit() != verdict.ExitHeld || len(got.Points) != len(got.Steps) || !said {
		t.Errorf("%v: %s %q %q; %d points for %d steps", err, got.Sentence(), got.Open, got.NotChecked, len(got.Points), len(got.Steps))
	}
}
