package effect_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// payment is the window of one payment, whose row has some states in turn. With existed, the first is no change.
func payment(kind effect.Kind, n int, tx string, existed bool, states ...string) effect.Window {
	w := effect.Window{Kind: kind, Key: fmt.Sprint("operation-", n), Answer: fmt.Sprintf(`{"id": %d}`, 70+n), End: time.Unix(1e9, 0)}
	var old []byte
	for i, state := range states {
		now := fmt.Appendf(nil, `{"id": %d, "of": %q, "state": %q}`, 70+n, w.Key, state)
		if i > 0 || !existed {
			change := effect.Change{Store: effect.Postgres, Table: "payments", Row: fmt.Sprint(70 + n), Old: old, New: now}
			if tx != "" {
				change.Tx = fmt.Sprint(tx, i)
			}
			w.Changes = append(w.Changes, change)
		}
		old = now
	}
	return w
}

func TestARowThatStaysPendingHasLostItsWorkHoweverExecutionsEnd(t *testing.T) {
	var eachWrite, netChanges []effect.Window
	for n, end := range []string{"paid", "declined", "paid"} {
		repetition := payment(effect.Repetition, n, "", false)
		eachWrite = append(eachWrite, payment(effect.Fresh, n, "t", false, "pending", end), repetition)
		netChanges = append(netChanges, payment(effect.Fresh, n, "", false, end), repetition)
	}
	handedOver := append(netChanges[:6:6], payment(effect.Handover, 5, "", false, "pending"))
	followed := append(handedOver[:7:7], payment(effect.Handover, 5, "", true, "pending", "paid"))
	for name, c := range map[string]struct {
		controls   []effect.Window
		tx, ends   string
		operations effect.Operations
		lost       bool
	}{
		"each write is seen":        {eachWrite, "t", "pending", effect.Operations{Done: 1}, true},
		"only net changes are seen": {followed, "", "pending", effect.Operations{Done: 1}, true},
		"it has ended":              {followed, "", "declined", effect.Operations{Done: 1}, false},
		"it has ended in a new way": {eachWrite, "t", "held", effect.Operations{Done: 1}, false},
		"it has had no success":     {eachWrite, "t", "pending", effect.Operations{Open: 1}, false},
		"nothing left that state":   {handedOver, "", "pending", effect.Operations{Done: 1}, false},
	} {
		tested := payment(effect.Tested, 9, c.tx, false, c.ends)
		tested.Operations = c.operations
		model := effect.Classify(effect.Facts{Started: time.Unix(1e9, 0), Controls: c.controls})
		j := invariant.JudgeEffects(model.Compare(tested))
		lost := len(j.Violated) == 1 && strings.Contains(j.Violated[0].Sentence, `payments.state has stayed "pending"`)
		if lost != c.lost || !lost && len(j.Violated)+len(j.Open) > 0 {
			t.Errorf("%s: violated %+v, open %q", name, j.Violated, j.Open)
		}
	}
}

func TestTheRowOfAJobIsItsWorkUnlessThatJobDoesMore(t *testing.T) {
	for _, books := range []bool{false, true} {
		window := func(kind effect.Kind, n int, states ...string) effect.Window {
			w := payment(kind, n, "t", false, states...)
			if books { // then payments may be an outbox, whose state only says that the job is done
				w.Changes = append(w.Changes, newRow("bookings", 90+n, w.Key))
			}
			return w
		}
		f := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{Deferred: true}}
		for n := range 3 {
			f.Controls = append(f.Controls, window(effect.Fresh, n, "pending", "paid"), payment(effect.Repetition, n, "", false))
		}
		tested := window(effect.Tested, 9, "pending")
		tested.Done = 1
		j := invariant.JudgeEffects(effect.Classify(f).Compare(tested))
		if failed := len(j.Violated) > 0; failed == books || !failed && len(j.Questions) == 0 {
			t.Errorf("with bookings %v: violated %+v, open %q", books, j.Violated, j.Open)
		}
	}
}
