package effect_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// outcomeOf is "failed", "passed", or the first recommended line.
func outcomeOf(j invariant.Judgement) string {
	if len(j.Violated) > 0 {
		return "failed"
	}
	for _, q := range j.Questions {
		for _, fix := range q.Fixes {
			if fix.Recommended {
				return fix.Line()
			}
		}
	}
	if len(j.Open) > 0 {
		return "asks: " + fmt.Sprint(j.Open)
	}
	return "passed"
}

// ordered is the window of the n-th operation, with its order.
func ordered(kind effect.Kind, n int) effect.Window {
	w := effect.Window{Kind: kind, Key: fmt.Sprint("operation-", n), End: time.Unix(1e9, 0)}
	w.Request, w.Answer = `{"item": "book"}`, fmt.Sprintf(`{"id": %d}`, 70+n)
	if kind != effect.Repetition {
		w.Changes = []effect.Change{newRow("orders", 70+n, w.Key)}
	}
	return w
}

// Each execution adds a row that names its order. The tested one has lost that row.
func TestALostRowFailsAServiceOnlyIfItIsMoreThanALog(t *testing.T) {
	for name, c := range map[string]struct {
		table, more    string
		atomic, marked bool
		want           string
	}{
		"a log":                                  {table: "call_log", want: "asks"},
		"a log that has the request":             {table: "call_log", more: `, "item": "book"`, want: "asks"},
		"a log or an outbox":                     {table: "events", want: "asks"},
		"it has the request, under another name": {table: "events", more: `, "item": "book"`, want: "asks"},
		"a worker marks it":                      {table: "call_log", marked: true, want: "failed"},
		"it belongs to the order":                {table: "call_log", atomic: true, want: "failed"},
	} {
		f := effect.Facts{Started: time.Unix(1e9, 0)}
		for n := range 3 {
			w := ordered(effect.Fresh, n)
			values := func(state string) []byte {
				return fmt.Appendf(nil, `{"id": %d, "order": %d, "state": %q%s}`, 500+n, 70+n, state, c.more)
			}
			row := effect.Change{Store: effect.Postgres, Tx: w.Key, Table: c.table, Row: fmt.Sprint(500 + n), New: values("new")}
			if c.atomic {
				row.Tx = w.Changes[0].Tx
			}
			if w.Changes = append(w.Changes, row); c.marked {
				row.Old, row.New = row.New, values("sent")
				w.Changes = append(w.Changes, row)
			}
			f.Controls = append(f.Controls, w, ordered(effect.Repetition, n))
		}
		lost := ordered(effect.Tested, 9)
		lost.Done = 1
		if got := outcomeOf(invariant.JudgeEffects(effect.Classify(f).Compare(lost))); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// Each attempt adds a row with a copy of a fee.
func TestNoRecommendedLineHidesTheRowsOfAnExecution(t *testing.T) {
	const work, log = "asks", "not_compared: [entries.action=reissued]"
	for name, c := range map[string]struct {
		again, more string
		apart       bool
		want        string
	}{
		"the same row":               {again: "issued", apart: true, want: work},
		"other words":                {again: "reissued", want: log},
		"the request, on its own":    {again: "issued", more: `, "item": "book", "to": "Bonn"`, apart: true, want: work},
		"the request, with an order": {again: "issued", more: `, "item": "book", "to": "Bonn"`, want: work},
	} {
		f := effect.Facts{Started: time.Unix(1e9, 0)}
		for n := range 6 {
			w, action, tx := ordered(effect.Fresh, n/2), "issued", fmt.Sprint(n)
			if n%2 == 1 {
				w, action = ordered(effect.Repetition, n/2), c.again
			} else if !c.apart {
				tx = w.Changes[0].Tx
			}
			w.Request = `{"item": "book", "to": "Bonn"}`
			values := fmt.Appendf(nil, `{"id": %d, "action": %q, "detail": {"fee": 4550%s}}`, 500+n, action, c.more)
			w.Changes = append(w.Changes, effect.Change{Store: effect.Postgres, Tx: tx, Table: "entries", Row: fmt.Sprint(500 + n), New: values})
			f.Controls = append(f.Controls, w)
		}
		if got := outcomeOf(invariant.JudgeEffects(effect.Classify(f).Controls())); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
