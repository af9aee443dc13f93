//go:build live

package live

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// charges is the target file of a service that takes money through a payment provider, in one order or the other.
func charges(t testing.TB, order string, changes ...string) target.Target {
	t.Helper()
	program := built(t, "charges")
	return targetOf(t, "testdata/charges/charges.yaml", append(changes, "./charges", program, "ORDER: intent-first", "ORDER: "+order)...)
}

// A payment that is lost between the provider's answer and the row is taken twice, unless the provider knows its key.
func TestFaultsStrikeAroundACallToAnotherService(t *testing.T) {
	t.Parallel()
	faults := crashes.Options{Faults: []string{"cut-before", "cut-after", "cut-in-flight", "503"}}
	for order, violates := range map[string]bool{"intent-first": false, "charge-first": true} {
		t.Run(order, func(t *testing.T) {
			got, err := open(t, rig.Options{Target: charges(t, order)}).Crash(t.Context(), faults)
			if err != nil {
				t.Fatal(err)
			}
			lost := slices.IndexFunc(got.Points, func(p schedule.CrashPoint) bool {
				return p.Fault == "cut-after" && strings.HasPrefix(p.SQL, "POST /v1/charges")
			})
			if lost < 0 || (len(got.Points[lost].Outcome.Violated) > 0) != violates || (got.Exit() != 0) != violates {
				t.Errorf("%s: %+v", got.Sentence(), got.Points)
			}
		})
	}
}

func TestCrashPointsThatAreStoppedKeepTheirResults(t *testing.T) {
	t.Parallel()
	x := open(t, rig.Options{Target: charges(t, "intent-first")})
	ctx, stop := context.WithCancel(t.Context())
	got, err := x.Crash(ctx, crashes.Options{Faults: []string{"cut-before", "cut-after"}, Progress: func(done, _ int) {
		if done == 2 {
			stop()
		}
	}})
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Points) < 2 || got.Exit() != verdict.ExitInconclusive || !strings.Contains(strings.Join(got.Open, "\n"), "the exploration was stopped after") {
		t.Errorf("%s: %d points, open %q", got.Sentence(), len(got.Points), got.Open)
	}
}

const once = "\n    once: [POST /v1/charges]"

// answered is charges with a provider that the target file answers for.
func answered(t testing.TB, order, once string) target.Target {
	calls := "calls:\n  PROVIDER_URL:\n    answers: [{request: POST /v1/charges, status: 201, body: '{\"id\": \"{{unique}}\"}'}]" + once
	return charges(t, order, "  provider: {env: PROVIDER_URL}", calls)
}

// A service may ask another one until it is done, and each time as often as that takes.
func TestAServiceMayAskAnotherOneAgainAndAgain(t *testing.T) {
	t.Parallel()
	described := charges(t, "intent-first-and-wait", "  provider: {env: PROVIDER_URL}",
		"calls:\n  PROVIDER_URL:\n    answers: [{request: POST /v1/charges, status: 201, body: '{\"id\": \"{{unique}}\"}'}, {request: GET /v1/charges, status: 200, body: '{}'}]\n    once: []")
	clean(t, searchService(t, rig.Options{Target: described}, true))
}

// What the requests call that make the servers ready again after a fault is nobody's second payment.
func TestCallsAreCountedAtEachCrashPoint(t *testing.T) {
	t.Parallel()
	for order, violates := range map[string]bool{"intent-first": false, "charge-first": true} {
		got, err := open(t, rig.Options{Target: answered(t, order, once)}).Crash(t.Context(), crashes.Options{Faults: []string{"cut-before", "cut-after"}})
		if err != nil {
			t.Fatal(err)
		}
		twice := slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool { return p.Outcome.Breaks("at-most-once") })
		if twice != violates || got.Violating == len(got.Points) {
			t.Errorf("%s: %s: %+v", order, got.Sentence(), got.Points)
		}
	}
}

// The service gets the address of its proxy in the variable of calls, and the answers that the target file has. Calls that must happen once are judged.
func TestCallsThatMustHappenOnceAreCounted(t *testing.T) {
	t.Parallel()
	explored := func(order, once string) schedule.Result {
		return searchService(t, rig.Options{Target: answered(t, order, once)}, false)
	}
	clean(t, explored("intent-first", once))

	twice := explored("charge-first", once)
	if s := twice.Schedule; s == nil || !s.Outcome.Breaks("at-most-once") || s.Steps[s.ViolationIndex()].Step.SQL != "POST /v1/charges at PROVIDER_URL" {
		t.Errorf("%s: %+v", twice.Sentence(), s)
	}

	clean(t, explored("intent-first", "")) // a call that the file does not name is compared like any effect
	got := explored("intent-first", "\n    once: [POST /charges]")
	if got.Complete || !slices.ContainsFunc(got.Open, func(why string) bool { return strings.Contains(why, "no call was made") }) {
		t.Errorf("%s: %q", got.Sentence(), got.Open)
	}
}

// Calls show which key has made them, or else there are more of them than keys.
func TestStormsCountCallsThatMustHappenOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ order, scenario, says string }{
		{"intent-first", "race", ""},
		{"intent-first", "provider-times-out", ""},
		{"charge-first", "race", "executed at another service 2 times"},
		{"charge-first", "provider-times-out", "executed at another service"},
		{"charge-unnamed", "race", "keys can have caused it"},
	} {
		run := storm(t, answered(t, c.order, once), c.scenario)
		twice := slices.IndexFunc(run.Verdict.Findings, func(f verdict.Finding) bool { return f.Invariant == "at-most-once" })
		found := run.Verdict.Findings[twice]
		if c.says == "" && len(complaints(run)) > 0 {
			t.Errorf("%s, %s: %+v", c.order, c.scenario, complaints(run))
		}
		if c.says != "" && (len(found.Violations) == 0 || !strings.Contains(found.Violations[0].Sentence, c.says)) {
			t.Errorf("%s, %s: %+v", c.order, c.scenario, found)
		}
	}
}
