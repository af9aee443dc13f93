package effect_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// entries is a window in which each kind of entry is inserted by a transaction of its own.
func entries(kind effect.Kind, n int, kinds ...string) effect.Window {
	w := effect.Window{Kind: kind, Key: fmt.Sprint("operation-", n), Answer: `{"ok": true}`, End: time.Unix(1e9, 0)}
	for i, of := range kinds {
		id := 100 + 10*n + i
		row := fmt.Appendf(nil, `{"id": %d, "account": "ann", "kind": %q, "cents": 500}`, id, of)
		w.Changes = append(w.Changes, effect.Change{Store: effect.Postgres, Tx: fmt.Sprint(id), Table: "ledger", Row: fmt.Sprint(id), New: row})
	}
	return w
}

func TestADoubledRowShowsAmongRowsThatOnlySomeExecutionsAdd(t *testing.T) {
	f := effect.Facts{Started: time.Unix(1e9, 0)}
	for n, kinds := range [][]string{{"debit"}, {"debit", "reversal"}, {"debit"}} {
		f.Controls = append(f.Controls, entries(effect.Fresh, n, kinds...), entries(effect.Repetition, n))
	}
	for _, c := range []struct {
		kinds      []string
		operations effect.Operations
		harm       string
	}{
		{[]string{"debit"}, effect.Operations{Done: 1}, ""},
		{[]string{"debit", "reversal"}, effect.Operations{Done: 1}, ""},
		{[]string{"debit", "debit"}, effect.Operations{Done: 1, Open: 1}, ""},
		{[]string{"debit", "debit"}, effect.Operations{Done: 1}, "2 new rows in ledger instead of 1"},
	} {
		tested := entries(effect.Tested, 9, c.kinds...)
		tested.Operations = c.operations
		j := invariant.JudgeEffects(effect.Classify(f).Compare(tested))
		harm := ""
		for _, v := range j.Violated {
			harm += v.Harm
		}
		if harm != c.harm || len(j.Open) > 0 {
			t.Errorf("%v of %+v: harm %q, want %q; open %q", c.kinds, c.operations, harm, c.harm, j.Open)
		}
	}
}

func TestABookingThatHidesADoubledRowIsSeen(t *testing.T) {
	booked := func(kind effect.Kind, n int, cents ...int) effect.Window {
		w := entries(kind, n, make([]string, len(cents))...)
		for i, amount := range cents {
			w.Changes[i].New = fmt.Appendf(nil, `{"id": %s, "cents": %d}`, w.Changes[i].Row, amount)
		}
		return w
	}
	f := effect.Facts{Started: time.Unix(1e9, 0)}
	for n := range 3 {
		f.Controls = append(f.Controls, booked(effect.Fresh, n, -500), booked(effect.Repetition, n))
	}
	m, ledger := effect.Classify(f), effect.Place{Table: "ledger"}
	hidden := booked(effect.Tested, 9, -500, -500, 500)
	if !m.BooksBack(hidden, ledger) || m.BooksBack(hidden, effect.Place{Table: "orders"}) {
		t.Error("two debits and a reversal: only the ledger has a booking")
	}
	if m.BooksBack(booked(effect.Tested, 9, -500, -500), ledger) {
		t.Error("two debits have no booking")
	}
}
