package effect_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

func balanceChange(tx string, was, is int) effect.Change {
	row := func(n int) []byte { return fmt.Appendf(nil, `{"id": 1, "balance": %d}`, n) }
	return effect.Change{Store: effect.Postgres, Tx: tx, Table: "accounts", Row: "1", Old: row(was), New: row(is)}
}

func markedOrder(n int, mark string) []byte {
	return fmt.Appendf(nil, `{"id": %d, "key": "operation-%d", "mark": %s}`, 70+n, n, mark)
}

// paidOrders are four fresh controls that each take 25, with their repetitions. The last has some more changes.
func paidOrders(more ...effect.Change) effect.Facts {
	f := effect.Facts{Started: time.Unix(1e9, 0)}
	for n := range 4 {
		w := ordered(effect.Fresh, n)
		w.Changes[0].New = markedOrder(n, "null")
		w.Changes = append(w.Changes, balanceChange(w.Changes[0].Tx, 1000-25*n, 975-25*n))
		if n == 3 {
			w.Changes = append(w.Changes, more...)
		}
		f.Controls = append(f.Controls, w, ordered(effect.Repetition, n))
	}
	return f
}

func TestARefundDuringAControlLeavesTheBalanceOpen(t *testing.T) {
	mark := effect.Change{Store: effect.Postgres, Tx: "timer", Table: "orders", Row: "70", Old: markedOrder(0, "null"), New: markedOrder(0, `"yes"`)}
	for name, c := range map[string]struct {
		more  []effect.Change
		asked bool
	}{
		"a refund":      {[]effect.Change{mark, balanceChange("timer", 900, 950)}, true},
		"a top-up":      {[]effect.Change{balanceChange("timer", 900, 950)}, false},
		"a further fee": {[]effect.Change{mark, balanceChange("timer", 900, 895)}, false},
	} {
		questions := invariant.JudgeEffects(effect.Classify(paidOrders(c.more...)).Controls()).Questions
		at := slices.IndexFunc(questions, func(q result.Question) bool { return strings.Contains(q.Text, "accounts.balance also changes") })
		if at >= 0 != c.asked || c.asked && slices.ContainsFunc(questions[at].Fixes, func(fix result.Fix) bool { return fix.Recommended }) {
			t.Errorf("%s: %+v", name, questions)
		}
	}
}

func TestAPassSaysThatATimerMovesTheBalance(t *testing.T) {
	f := paidOrders()
	f.Controls = append(f.Controls, effect.Window{Kind: effect.Idle, End: f.Started, Changes: []effect.Change{balanceChange("timer", 900, 925)}})
	if gaps := effect.Classify(f).Controls().NotChecked; !slices.Contains(gaps, "what the service does to accounts.balance without a request") {
		t.Errorf("not checked: %q", gaps)
	}
}
