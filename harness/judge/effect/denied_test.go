package effect_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// runWithoutKeys is a run of ten successes whose orders hold no key. After them, left does what the other requests have left.
func runWithoutKeys(seed uint64, told effect.Told, left func(*service)) (composition, effect.Facts) {
	c, _ := compose(seed, 0, audits("placed"))
	c.keys = 10
	f := c.record()
	s := newService(c.parts, c.name, f.Traffic.End, seed)
	s.ids["orders"], s.ids["audit"], s.tx = 5000, 6000, 7000
	s.op = c.operation(99)
	s.begin()
	left(s)
	f.Traffic.Changes = append(f.Traffic.Changes, s.changes...)
	f.Traffic.Open, f.Traffic.Told = told.Denied+told.Spare, told
	for i, w := range f.Controls { // there, the requests without a success are executed
		if w.Kind == effect.Serial {
			for n := range f.Traffic.Open {
				s.changes = nil
				s.send(c.operation(50 + n))
				f.Controls[i].Optional = append(f.Controls[i].Optional, s.changes...)
			}
		}
	}
	for _, change := range f.Traffic.Changes {
		if change.Table == c.name("orders") && change.Row != "5001" {
			f.Traffic.Successes = append(f.Traffic.Successes, fmt.Sprintf(`{"id": %s}`, change.Row))
		}
	}
	return c, f
}

func saveOrder(s *service, more columns) {
	row := columns{"quantity": s.op.quantity, "total": s.op.total(), "created": s.now.Add(-time.Second), "trace": s.token()}
	for column, value := range more {
		row[column] = value
	}
	s.op.order = s.insert("orders", row)
}

func payOrder(s *service) {
	saveOrder(s, nil)
	s.add("accounts", "balance", -s.op.total())
}

func executeWithoutKey(s *service) {
	payOrder(s)
	audits("placed").with(s)
}

func TestTotalsShowWhetherADeniedRequestWasExecuted(t *testing.T) {
	t.Parallel()
	denied, unclear := effect.Told{Denied: 3}, effect.Told{Unclear: 2, Spare: 2}
	both := effect.Told{Denied: 3, Unclear: 2, Spare: 2}
	for name, c := range map[string]struct {
		told   effect.Told
		left   func(*service)
		fails  bool
		masked effect.Masked
	}{
		"a request without a key has succeeded": {told: effect.Told{Denied: 3, Spare: 1, Sure: 1}, left: executeWithoutKey},
		"nothing was left":                      {told: denied, left: func(*service) {}},
		"an order has lost its key":             {told: denied, left: executeWithoutKey, fails: true},
		"it has also lost its audit row":        {told: denied, left: payOrder, fails: true},
		"an order says that it has failed":      {told: denied, left: func(s *service) { saveOrder(s, columns{"error": 7}) }},
		"an order was never paid":               {told: denied, left: func(s *service) { saveOrder(s, nil) }},
		"it may be that of an unclear one":      {told: both, left: executeWithoutKey, masked: effect.Masked{Doubled: true, Lost: true, Denied: true}},
		"no unclear request was executed":       {told: unclear, left: func(*service) {}, masked: effect.Masked{Lost: true}},
		"the only unclear one was executed":     {told: effect.Told{Unclear: 1, Spare: 1}, left: executeWithoutKey, masked: effect.Masked{Doubled: true}},
	} {
		for seed := range uint64(4) {
			service, f := runWithoutKeys(seed, c.told, c.left)
			compared := effect.Classify(f).CompareRun()
			j := invariant.JudgeEffects(compared)
			if !c.fails {
				if got := outcomeOf(j); got != "passed" || compared.Masked != c.masked {
					t.Errorf("%s, seed %d: %s, with %+v", name, seed, got, compared.Masked)
				}
				continue
			}
			harm := "A client was told that its request had failed, but its work is in " + service.name("orders")
			if len(j.Violated) != 1 || j.Violated[0].Invariant != "executed-not-refused" || j.Violated[0].Harm != harm {
				t.Fatalf("%s, seed %d: %+v", name, seed, j)
			}
			if rows := compared.Differences[0].Example; len(rows) != 1 || rows[0].Row != "5001" {
				t.Errorf("%s, seed %d: the witness is %+v", name, seed, rows)
			}
		}
	}
}

func TestADeniedExecutionCountsOnlyBesideSerialControls(t *testing.T) {
	t.Parallel()
	_, f := runWithoutKeys(1, effect.Told{Denied: 1}, executeWithoutKey)
	f.Controls = slices.DeleteFunc(f.Controls, func(w effect.Window) bool { return w.Kind == effect.Serial })
	compared := effect.Classify(f).CompareRun()
	if got := outcomeOf(invariant.JudgeEffects(compared)); !compared.NeedsSerial || !strings.HasPrefix(got, "asks") {
		t.Errorf("got %q; it needs a serial control: %v", got, compared.NeedsSerial)
	}
}
