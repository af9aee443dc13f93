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

// A service adds up its requests in memory, and saves the sum later. The first sum makes the row.
func TestOnlyALateRowThatRequestsShareIsTheFirstStepOfItsSum(t *testing.T) {
	sum := func(n int) []byte { return fmt.Appendf(nil, `{"route": "orders", "hits": %d}`, n) }
	for lateRow, asked := range map[string]bool{"orders": false, "another": true} {
		end := time.Unix(1e9, 0)
		f := effect.Facts{Started: end, Declared: effect.Declared{NotCompared: []string{"sums.hits"}}}
		first := effect.Change{Store: effect.Postgres, Tx: "first", Table: "sums", Row: lateRow, New: sum(1)}
		f.Controls = []effect.Window{{Kind: effect.Late, End: end, Changes: []effect.Change{first}}}
		for n := 1; n <= 3; n++ {
			key := fmt.Sprint("operation-", n)
			step := effect.Change{Store: effect.Postgres, Tx: key, Table: "sums", Row: "orders", Old: sum(n), New: sum(n + 1)}
			f.Controls = append(f.Controls,
				effect.Window{Kind: effect.Fresh, Key: key, End: end, Changes: []effect.Change{newRow("orders", 70+n, key), step}},
				effect.Window{Kind: effect.Repetition, Key: key, End: end})
		}
		if got := effect.Classify(f).Controls().Differences; (len(got) > 0) != asked {
			t.Errorf("the late row %q: %+v", lateRow, got)
		}
	}
}

// A relay sends a row of a serial control only after that control has ended.
func TestALateRowOfAnOutboxIsNotTakenForTheWorkOfATimer(t *testing.T) {
	relayed := func(n int) []effect.Change {
		row := func(sent string) []byte {
			return fmt.Appendf(nil, `{"id": %d, "order": %d, "sent": %s}`, 500+n, 70+n, sent)
		}
		added := effect.Change{Store: effect.Postgres, Tx: fmt.Sprint("operation-", n), Table: "outbox", Row: fmt.Sprint(500 + n), New: row("null")}
		sent := added
		sent.Tx, sent.Old, sent.New = fmt.Sprint("relay-", n), added.New, row(`"yes"`)
		call := effect.Change{Store: effect.Calls, Table: "POST /jobs at example.com", New: fmt.Appendf(nil, `{"body": {"order": %d}}`, 70+n)}
		return []effect.Change{added, call, sent}
	}
	f := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{OnceCalls: []string{"POST /jobs at example.com"}}}
	for n := range 3 {
		w := ordered(effect.Fresh, n)
		w.Changes = append(w.Changes, relayed(n)...)
		f.Controls = append(f.Controls, w, ordered(effect.Repetition, n))
	}
	serial := ordered(effect.Serial, 3)
	serial.Changes = append(serial.Changes, relayed(3)[0])
	f.Controls = append(f.Controls, serial, effect.Window{Kind: effect.Idle, End: serial.End, Changes: relayed(3)[1:]})

	model, tested := effect.Classify(f), ordered(effect.Tested, 4)
	tested.Done, tested.Changes = 1, append(tested.Changes, relayed(4)...)
	if got := outcomeOf(invariant.JudgeEffects(model.Controls())) + ", " + outcomeOf(invariant.JudgeEffects(model.Compare(tested))); got != "passed, passed" {
		t.Errorf("the controls and one execution: %s", got)
	}
	tested.Changes = append(tested.Changes, relayed(4)[1])
	if got := outcomeOf(invariant.JudgeEffects(model.Compare(tested))); got != "failed" {
		t.Errorf("a second call: %s", got)
	}
}

func TestAPassSaysThatItHasSeenOnlyKeys(t *testing.T) {
	for row, says := range map[string]bool{`{"key": %q}`: true, `{"key": %q, "item": "book"}`: false} {
		f := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{NoEvidence: true}}
		for n := range 3 {
			w := ordered(effect.Fresh, n)
			w.Changes[0].New = fmt.Appendf(nil, row, w.Key)
			f.Controls = append(f.Controls, w, ordered(effect.Repetition, n))
		}
		if gaps := effect.Classify(f).Controls().NotChecked; (len(gaps) > 0) != says {
			t.Errorf("%s: not checked: %q", row, gaps)
		}
	}
}

// A job takes so long that the controls see only its beginning. It ends during a later window.
func TestNoRecommendationIgnoresTheStateOfASlowJob(t *testing.T) {
	for column, want := range map[string]string{"state": "effects_within", "note": ": [orders.note]", "both": "effects_within"} {
		row := func(n int, state, note string) []byte {
			return fmt.Appendf(nil, `{"id": %d, "key": "operation-%d", "state": %q, "note": %s}`, 70+n, n, state, note)
		}
		placed := func(kind effect.Kind, n int) effect.Window {
			w := ordered(kind, n)
			w.Changes[0].New = row(n, "working", "null")
			return w
		}
		f := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{Workers: true}}
		for n := range 3 {
			f.Controls = append(f.Controls, placed(effect.Fresh, n), ordered(effect.Repetition, n))
		}
		ended := effect.Change{Store: effect.Postgres, Tx: "job", Table: "orders", Row: "70", Old: row(0, "working", "null"), New: row(0, "done", "null")}
		switch column {
		case "note":
			ended.New = row(0, "working", `"seen"`)
		case "both":
			ended.New = row(0, "done", `"seen"`)
		}
		tested := placed(effect.Tested, 3)
		tested.Done, tested.Changes = 1, append(tested.Changes, ended)
		judged := invariant.JudgeEffects(effect.Classify(f).Compare(tested))
		if got := outcomeOf(judged); !strings.Contains(got, want) {
			t.Errorf("%s: %s", column, got)
		}
		for _, q := range judged.Questions {
			if slices.ContainsFunc(q.Fixes, func(f result.Fix) bool { return f.Recommended }) {
				t.Errorf("%s: %+v", column, q)
			}
		}
	}
}

// A job marks a new document as sent. Its store shows only the net change of each control.
func TestALateUpdateThatTheControlsHaveAwaitedRaisesNoQuestion(t *testing.T) {
	user := func(key, state string) []byte { return fmt.Appendf(nil, `{"key": %q, "state": %s}`, key, state) }
	for state, asked := range map[string]bool{"true": false, "false": true} {
		end := time.Unix(1e9, 0)
		late := effect.Change{Store: effect.Mongo, Table: "users", Row: "first", Old: user("first", "false"), New: user("first", "true")}
		f := effect.Facts{Started: end, Controls: []effect.Window{{Kind: effect.Late, End: end, Changes: []effect.Change{late}}}}
		for n := range 3 {
			key := fmt.Sprint("operation-", n)
			added := effect.Change{Store: effect.Mongo, Table: "users", Row: key, New: user(key, state)}
			f.Controls = append(f.Controls,
				effect.Window{Kind: effect.Fresh, Key: key, End: end, Changes: []effect.Change{added}},
				effect.Window{Kind: effect.Repetition, Key: key, End: end})
		}
		if got := effect.Classify(f).Controls().Differences; (len(got) > 0) != asked {
			t.Errorf("the controls end with %q: %+v", state, got)
		}
	}
}
