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

// An execution adds an order and makes some calls. The tested one makes others.
func TestACallFailsAServiceOnlyOnAShownGround(t *testing.T) {
	const buy, find, sms = "POST /labels at h.example", "GET /labels at h.example", "GET /send at h.example"
	window := func(kind effect.Kind, n int, saved bool, calls ...string) effect.Window {
		w := effect.Window{Kind: kind, Key: fmt.Sprint("operation-", n), Answer: fmt.Sprintf(`{"id": %d}`, 70+n), End: time.Unix(1e9, 0)}
		if saved {
			w.Changes = []effect.Change{newRow("orders", 70+n, w.Key)}
		}
		for _, call := range calls {
			body := w.Key
			if call == sms {
				body = fmt.Sprint("We have order ", 70+n)
			}
			values := fmt.Appendf(nil, `{"method": %q, "body": {"of": %q}}`, map[byte]string{'G': "GET", 'P': "POST"}[call[0]], body)
			w.Changes = append(w.Changes, effect.Change{Store: effect.Calls, Table: call, New: values})
		}
		return w
	}
	type calls = []string
	for name, c := range map[string]struct {
		usual, tested, mayLoseAt calls
		declined                 bool
		want                     string // "failed", "passed", or the recommended line
	}{
		"bought twice":          {usual: calls{buy}, tested: calls{buy, buy}, want: "failed"},
		"twice after a look-up": {usual: calls{find, buy}, tested: calls{find, buy, find, buy}, want: "asks"},
		"looked up twice":       {usual: calls{find, buy}, tested: calls{find, find, buy}, want: "passed"},
		"lost":                  {usual: calls{buy}, want: "calls: {h.example: {may_be: lost}}"},
		"lost, as declared":     {usual: calls{buy}, mayLoseAt: calls{"h.example"}, want: "passed"},
		"twice, if it may lose": {usual: calls{buy}, tested: calls{buy, buy}, mayLoseAt: calls{"h.example"}, want: "failed"},
		"sent twice by GET":     {usual: calls{sms}, tested: calls{sms, sms}, want: "failed"},
		"bought and declined":   {usual: calls{buy}, tested: calls{buy}, declined: true, want: "failed"},
		"declined without call": {usual: calls{buy}, declined: true, want: "passed"},
	} {
		f := effect.Facts{Started: time.Unix(1e9, 0)}
		f.Declared = effect.Declared{UndeclaredCalls: calls{buy, find, sms}, MayLose: effect.CallsTo(c.mayLoseAt...)}
		for n := range 3 {
			f.Controls = append(f.Controls, window(effect.Fresh, n, true, c.usual...), window(effect.Repetition, n, false))
		}
		w := window(effect.Tested, 9, !c.declined, c.tested...)
		if w.Done = 1; c.declined {
			w.Operations = effect.Operations{Failed: 1, Declined: true}
		}
		j, got := invariant.JudgeEffects(effect.Classify(f).Compare(w)), calls{}
		if len(j.Violated) > 0 {
			got = append(got, "failed")
		} else if len(j.Open) == 0 {
			got = append(got, "passed")
		}
		for _, q := range j.Questions {
			for _, fix := range q.Fixes {
				if fix.Recommended {
					got = append(got, fix.Line())
				}
			}
		}
		if len(got) == 0 {
			got = calls{"asks"}
		}
		if !slices.Equal(got, calls{c.want}) {
			t.Errorf("%s: got %q, want %q: %q", name, got, c.want, j.Open)
		}
		for _, e := range j.Ledger {
			if e.Ground == "" {
				t.Errorf("%s: %+v has no ground", name, e)
			}
		}
	}
}

// An execution adds a rating to a product, and one element to its array. The tested one adds two elements.
func TestAnArrayIsWorkIfItsElementsHoldWhatWasAskedFor(t *testing.T) {
	for element, wantFailure := range map[string]bool{`{"comment": "Great"}`: true, `"Great"`: true, `{"step": "tried"}`: false} {
		window := func(kind effect.Kind, n, elements int) effect.Window {
			const product = `{"id": 7, "stars": %d, "list": [%s]}`
			list := strings.Join(slices.Repeat([]string{element}, elements), ",")
			w := effect.Window{Kind: kind, Key: fmt.Sprint("operation-", n), Request: `{"comment": "Great"}`, End: time.Unix(1e9, 0)}
			if elements > 0 {
				w.Changes = []effect.Change{{
					Store: effect.Postgres, Tx: "1", Table: "products", Row: "7",
					Old: fmt.Appendf(nil, product, 40, ""), New: fmt.Appendf(nil, product, 45, list),
				}}
			}
			return w
		}
		f := effect.Facts{Started: time.Unix(1e9, 0)}
		for n := range 3 {
			f.Controls = append(f.Controls, window(effect.Fresh, n, 1), window(effect.Repetition, n, 0))
		}
		tested := window(effect.Tested, 9, 2)
		tested.Done = 1
		j := invariant.JudgeEffects(effect.Classify(f).Compare(tested))
		if failed := len(j.Violated) > 0; failed != wantFailure || !failed && len(j.Questions) == 0 {
			t.Errorf("%s: violated %+v, open %q", element, j.Violated, j.Open)
		}
		if len(j.Violated) > 0 && j.Violated[0].Harm != "products.list got 2 new entries instead of 1" {
			t.Errorf("%s: the headline is %q", element, j.Violated[0].Harm)
		}
	}
}
