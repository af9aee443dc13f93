package serial

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// anyFacts draws a few facts about a few generated values. Many of them are alike.
func anyFacts(t *rapid.T) (out []fact) {
	for range rapid.IntRange(0, 6).Draw(t, "facts") {
		f := fact{label: rapid.SampledFrom([]string{"a", "b"}).Draw(t, "label")}
		for range rapid.IntRange(0, 2).Draw(t, "values") {
			f.values = append(f.values, rapid.SampledFrom([]string{"v", "w", "x", "y"}).Draw(t, "value"))
		}
		out = append(out, f)
	}
	return out
}

func renamed(facts []fact, names map[string]string) (out []fact) {
	for _, f := range facts {
		g := fact{label: f.label}
		for _, value := range f.values {
			g.values = append(g.values, names[value])
		}
		out = append(out, g)
	}
	return out
}

// sameByTrying tries every renaming of the values.
func sameByTrying(a, b []fact) bool {
	text := func(facts []fact) (out []string) {
		for _, f := range facts {
			out = append(out, fmt.Sprintf("%q", append([]string{f.label}, f.values...)))
		}
		slices.Sort(out)
		return out
	}
	want := text(b)
	var try func(names map[string]string, left, free []string) bool
	try = func(names map[string]string, left, free []string) bool {
		if len(left) == 0 {
			return slices.Equal(text(renamed(a, names)), want)
		}
		for i, name := range free {
			next := maps.Clone(names)
			next[left[0]] = name
			if try(next, left[1:], slices.Delete(slices.Clone(free), i, i+1)) {
				return true
			}
		}
		return false
	}
	all := []string{"v", "w", "x", "y"}
	return try(map[string]string{}, all, all)
}

func TestFactsAreEqualIfARenamingMakesThemSo(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := anyFacts(t), anyFacts(t)
		if rapid.Bool().Draw(t, "alike") { // two random lists seldom are
			b = rapid.Permutation(renamed(a, map[string]string{"v": "y", "w": "v", "x": "w", "y": "x"})).Draw(t, "order")
			if len(b) > 0 && rapid.Bool().Draw(t, "changed") {
				if f := &b[0]; len(f.values) > 0 {
					f.values[0] = rapid.SampledFrom([]string{"v", "w", "x", "y"}).Draw(t, "other")
				}
			}
		}
		if got, want := isomorphic(a, b), sameByTrying(a, b); got != want {
			t.Fatalf("%v, and by trying %v:\n%v\n%v", got, want, a, b)
		}
	})
}

// Six values in one ring and in two rings look the same from each of them.
func TestRingsOfTwoLengthsAreNotEqual(t *testing.T) {
	ring := func(names string) (out []fact) {
		for i := range names {
			out = append(out, fact{label: "next", values: []string{names[i : i+1], names[(i+1)%len(names) : (i+1)%len(names)+1]}})
		}
		return out
	}
	if isomorphic(ring("abcdef"), append(ring("abc"), ring("def")...)) || !isomorphic(ring("abcdef"), ring("fbdace")) {
		t.Error("the rings are confused")
	}
}

// order is a small shop: two requests that insert an order with generated values and take from the stock.
func order(first, second, run int) End {
	e := End{Order: []int{first, second}, Answers: make([]Answer, 2)}
	id := func(n int) string { return fmt.Sprint(1_000_000 + 10*run + n) }
	for n, request := range e.Order {
		e.Rows = append(e.Rows,
			Row{"orders", id(n), true, map[string]string{"id": id(n), "by": fmt.Sprint("request ", request), "left": fmt.Sprint(4 - n), "at": fmt.Sprintf("2026-12-17T10:00:%02d", run), "note": Null}},
			Row{"lines", "", true, map[string]string{"order": id(n), "ms": fmt.Sprint(run % 7)}})
		e.Answers[request] = Answer{Status: 200, Values: map[string]string{"id": id(n)}}
	}
	e.Rows = append(e.Rows, Row{"stock", "1", false, map[string]string{"left": "5"}}, Row{"stock", "1", true, map[string]string{"left": "3"}})
	return e
}

func learned() *Orders {
	var o Orders
	for run := range 2 {
		o.Add(order(0, 1, 1+2*run))
		o.Add(order(1, 0, 2+2*run))
	}
	return &o
}

func TestAScheduleMayHaveOtherGeneratedValues(t *testing.T) {
	o := learned()
	for _, e := range []End{order(0, 1, 50), order(1, 0, 51)} {
		got, found := o.Match(End{Answers: e.Answers, Rows: e.Rows})
		if !found || !slices.Equal(got, e.Order) {
			t.Errorf("%v matches %v, %v", e.Order, got, found)
		}
	}
	if diff := cmp.Diff([]string{"lines.ms"}, o.Left()); diff != "" {
		t.Error(diff)
	}
	if _, _, unsteady := o.FindVaryingRuns(); unsteady {
		t.Error("equal runs are taken for different ones")
	}
}

func TestAnyOtherDifferenceIsFound(t *testing.T) {
	o := learned()
	for name, change := range map[string]func(e *End){
		"a lost row":            func(e *End) { e.Rows = e.Rows[1:] },
		"one more row":          func(e *End) { e.Rows = append(e.Rows, e.Rows[0]) },
		"another number":        func(e *End) { e.Rows[0].Values["left"] = "5" },
		"NULL instead of an id": func(e *End) { e.Rows[1].Values["order"] = Null },
		"a value, and not NULL": func(e *End) { e.Rows[0].Values["note"] = "x" },
		"a line of the other order": func(e *End) {
			e.Rows[1].Values["order"] = e.Rows[2].Values["id"]
		},
		"answers exchanged":   func(e *End) { e.Answers[0], e.Answers[1] = e.Answers[1], e.Answers[0] },
		"another status":      func(e *End) { e.Answers[0].Status = 201 },
		"refused, but done":   func(e *End) { e.Answers[0].Status = 503 },
		"an untouched row":    func(e *End) { e.Rows = e.Rows[:4] },
		"a row of two orders": func(e *End) { e.Rows[0].Values["by"] = "request 1" },
	} {
		e := order(0, 1, 60)
		e.Order = nil
		change(&e)
		if as, found := o.Match(e); found {
			t.Errorf("%s: taken for %v", name, as)
		}
		if sentence, c := o.Explain(e, []string{"buy 1", "buy 2"}); sentence == "" || c.Damage == 0 || len(c.Lines) == 0 {
			t.Errorf("%s: %q, %+v", name, sentence, c)
		}
	}
}

func TestARefusedRequestMayBeMissing(t *testing.T) {
	o := learned()
	alone := End{Order: []int{1}, Answers: []Answer{{}, {Status: 200, Values: map[string]string{"ok": "true"}}}, Rows: []Row{{"stock", "", true, map[string]string{"left": "4"}}}}
	o.Add(alone)
	for status, want := range map[int]bool{503: true, 409: true, 200: false, 402: false} {
		e := End{Answers: []Answer{{Status: status}, alone.Answers[1]}, Rows: alone.Rows}
		if _, found := o.Match(e); found != want {
			t.Errorf("%d: %v", status, found)
		}
		wanted := 2
		if want {
			wanted = 3
		}
		if got := len(e.OrdersToCompare()); got != wanted {
			t.Errorf("%d: %d orders are wanted, not %d", status, got, wanted)
		}
	}
}

// What differs between two equal runs, and is neither generated nor a time, comes from somewhere else.
func TestAServiceThatKeepsStateElsewhereIsNoticed(t *testing.T) {
	o := learned()
	e := order(0, 1, 70)
	e.Answers[1].Status = 409
	o.Add(e)
	one, other, unsteady := o.FindVaryingRuns()
	if !unsteady || !strings.Contains(o.Difference(one, other, []string{"buy 1", "buy 2"}), "answer to buy 2: 200") {
		t.Errorf("%v: %s", unsteady, o.Difference(one, other, []string{"buy 1", "buy 2"}))
	}
}

func TestDocumentsBecomeValues(t *testing.T) {
	names := strings.NewReplacer("k-1", "(key)")
	for document, want := range map[string]map[string]string{
		`{"a": {"b": [1.50, null, true]}, "c": "x k-1"}`:                              {"a.b.0": "1.50", "a.b.1": Null, "a.b.2": "true", "c": "x (key)"},
		`{"stored": "{\"id\": 7}", "note": "paid at 2026-12-17 10:00:00+00, thanks"}`: {"stored.id": "7", "note": "paid at (time), thanks"},
		`no JSON`: {"": "no JSON"},
		``:        {"": ""},
		`{} {}`:   {"": "{} {}"},
	} {
		if diff := cmp.Diff(want, Values([]byte(document), names)); diff != "" {
			t.Errorf("%s:\n%s", document, diff)
		}
	}
	for value, want := range map[string]kind{
		"17": small, "0.125": small, "1000017": identity, "f3b1c2d4": identity, "2026-12-17T10:00:00Z": instant, "2026-12-17": instant, "1797500000": instant,
		"1797500000123": instant, "": small, "captured": identity,
	} {
		if got := kindOf(value); got != want {
			t.Errorf("%q is of kind %d, not %d", value, got, want)
		}
	}
}

func TestTheSentenceSaysWhatAPersonWould(t *testing.T) {
	balance := func(before, after string) []Row {
		return []Row{{"accounts", "1", false, map[string]string{"balance": before}}, {"accounts", "1", true, map[string]string{"balance": after}}}
	}
	ok := Answer{Status: 200}
	var o Orders
	for range 2 {
		o.Add(End{Order: []int{0, 1}, Answers: []Answer{ok, ok}, Rows: balance("100", "0")})
		o.Add(End{Order: []int{1, 0}, Answers: []Answer{ok, ok}, Rows: balance("100", "0")})
		o.Add(End{Order: []int{0}, Answers: []Answer{ok, {}}, Rows: balance("100", "50")})
	}
	got, c := o.Explain(End{Answers: []Answer{ok, ok}, Rows: balance("100", "50")}, []string{"withdraw 1", "withdraw 2"})
	if want := "accounts.balance is 50 instead of 0. In row 1, it was 100 before the requests."; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	want := schedule.Comparison{
		Damage: schedule.WrongAmounts, Amount: 50, Orders: []string{"withdraw 1, then withdraw 2; withdraw 2, then withdraw 1"},
		Lines: []schedule.ComparisonLine{
			{What: "answer to withdraw 1", Here: "200", Then: []string{"200"}},
			{What: "answer to withdraw 2", Here: "200", Then: []string{"200"}},
			{What: "accounts 1: balance (was 100)", Here: "50", Then: []string{"0"}, Differs: true, Changed: true},
		},
	}
	if diff := cmp.Diff(want, c); diff != "" {
		t.Error(diff)
	}
}

func TestGeneratedValuesMayHaveAnyLength(t *testing.T) {
	var o Orders
	for _, id := range []string{"req-y", "req-z", "req-10"} {
		o.Add(End{Order: []int{0}, Answers: []Answer{{Status: 422, Values: map[string]string{"request": id}}}})
	}
	if _, _, unsteady := o.FindVaryingRuns(); unsteady {
		t.Error("equal runs are taken for different ones")
	}
}
