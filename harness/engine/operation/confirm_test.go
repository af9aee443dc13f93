package operation

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// withoutService is a runner whose operations get new keys, and change nothing.
func withoutService(t *testing.T) *runner {
	t.Helper()
	running, err := target.Parse("idemstorm.yaml", []byte("version: 6\nurl: http://127.0.0.1:1\nrequest: {path: /pay}\nevidence: {command: [\"true\"]}"))
	if err != nil {
		t.Fatal(err)
	}
	r := newRunner(&testbed.Testbed{Target: running})
	r.Observe(t.Context(), time.Now())
	return r
}

func TestAnOperationRunsAgainUntilItsFindingCountsOrIsAQuestion(t *testing.T) {
	at := func(table string) Finding { return Finding{Places: []effect.Place{{Table: table}}} }
	doubled := []schedule.Violation{{Invariant: "at-most-once"}}
	for name, c := range map[string]struct {
		shown []Finding // by each run that is needed
		asked []string
	}{
		"nothing":             {shown: []Finding{{}}},
		"the evidence":        {shown: []Finding{{Violated: doubled}}},
		"a place twice":       {shown: []Finding{at("orders"), at("orders")}},
		"a place once":        {shown: []Finding{at("orders"), {}}, asked: []string{"orders"}},
		"another place":       {shown: []Finding{at("orders"), at("mails"), at("mails")}, asked: []string{"orders"}},
		"a tentative finding": {shown: slices.Repeat([]Finding{{Violated: doubled, Tentative: true}}, 2)},
	} {
		t.Run(name, func(t *testing.T) {
			r, runs := withoutService(t), 0
			_, err := r.Run(t.Context(), Operation{
				Purpose: Trial,
				Send:    func(context.Context) (Sent, error) { return Sent{}, nil },
				Judge: func(context.Context, Result) (Finding, error) {
					runs++
					return c.shown[min(runs, len(c.shown))-1], nil
				},
			})
			var asked []string
			for _, open := range r.Observer().Facts().Open {
				asked = append(asked, open.Place.Table)
			}
			if err != nil || runs != len(c.shown) || !slices.Equal(asked, c.asked) || r.findings.Confirming() {
				t.Errorf("%v after %d runs, with questions about %q; want %d runs and %q", err, runs, asked, len(c.shown), c.asked)
			}
		})
	}
}

func TestAFindingThatIsNotReproducedIsTakenBackFromTheSavedFacts(t *testing.T) {
	for _, comes := range []bool{false, true} {
		r := withoutService(t)
		counts, err := r.ConfirmBy(t.Context(), Finding{Places: []effect.Place{{Table: "orders"}}}, func() (bool, error) { return comes, nil })
		facts := r.Observer().Facts()
		if err != nil || counts != comes || (len(facts.Unconfirmed) == 0) != comes || (len(facts.Open) == 0) != comes {
			t.Errorf("comes again: %v; counts: %v, %v; unconfirmed: %v; asked: %v", comes, counts, err, facts.Unconfirmed, facts.Open)
		}
	}
}

func TestAFindingWithShortSleepsMustComeAgainAtTheRealSpeed(t *testing.T) {
	for _, comes := range []bool{true, false} {
		r := newRunner(&testbed.Testbed{})
		r.Expect(Waits{Sleeps: speed.Sleeps{{Site: "pay.js:7", Lasts: 2 * time.Second}}})
		isSlow := func() bool {
			asleep, _ := r.speed.Set(Trial, r.findings.Replay() != confirm.NoReplay)
			return asleep > 0
		}
		counts, err := r.ConfirmBy(t.Context(), Finding{Violated: []schedule.Violation{{Invariant: "at-most-once"}}}, func() (bool, error) {
			if !isSlow() {
				t.Error("the repetition has short sleeps")
			}
			return comes, nil
		})
		asks := len(r.findings.AskAboutUnproved()) > 0
		if err != nil || counts != comes || asks == comes || isSlow() {
			t.Errorf("comes again %t: counts %t, asks %t, stays slow %t, error %v", comes, counts, asks, isSlow(), err)
		}
	}
}
