package invariant_test

import (
	"fmt"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Redis and MongoDB show what a window has changed, and not each write.

func counted(kind effect.Kind, key string, from, by int) effect.Window {
	value := func(n int) []byte { return fmt.Appendf(nil, `{"value": %d}`, n) }
	return effect.Window{Kind: kind, Key: key, Changes: []effect.Change{
		{Store: effect.Redis, Table: "Redis.queue:id", Row: "queue:id", Old: value(from), New: value(from + by)},
	}}
}

func TestACounterOfRequestsIsNoDebitBecauseManyRequestsAddUp(t *testing.T) {
	for by, want := range map[int]string{1: inconclusive, 25: twice} {
		f := effect.Facts{Started: shopOpens, NoTraffic: "it is not needed", Controls: []effect.Window{
			counted(effect.Fresh, "a", 0, by), counted(effect.Repetition, "a", by, by), counted(effect.Fresh, "b", 2*by, by),
			counted(effect.Serial, "", 0, 200*by),
		}}
		if got := verdictOf(f, false); got != want {
			t.Errorf("by %d: %s, want %s", by, got, want)
		}
	}
}

func TestWhatOnlyAJobWritesIsNoQueue(t *testing.T) {
	document := func(table, id string) effect.Change {
		return effect.Change{Store: effect.Mongo, Table: table, Row: id, New: fmt.Appendf(nil, `{"_id": %q}`, id)}
	}
	billed := func(kind effect.Kind, key string) effect.Window {
		return effect.Window{Kind: kind, Key: key, Changes: []effect.Change{document("due", key), document("invoices", key)}}
	}
	model := effect.Classify(effect.Facts{Started: shopOpens, Declared: effect.Declared{Deferred: true}, Controls: []effect.Window{
		billed(effect.Fresh, "a"),
		{Kind: effect.Repetition, Key: "a"},
		billed(effect.Fresh, "b"),
		{Kind: effect.Handover, Changes: []effect.Change{document("due", "c")}},
	}})
	for table, want := range map[string]effect.Class{"invoices": effect.Effect, "due": effect.Ambiguous} {
		w := billed(effect.Tested, "d")
		w.Done, w.Changes = 1, append(w.Changes, document(table, "again"))
		if got := model.Compare(w).Differences; len(got) != 1 || got[0].Class != want {
			t.Errorf("one more in %s: %+v", table, got)
		}
	}
}

func TestACrashPointShowsTheAmountsOfItsOwnRequest(t *testing.T) {
	model := effect.Classify(effect.Facts{Started: shopOpens, Controls: []effect.Window{
		counted(effect.Fresh, "a", 0, 25), {Kind: effect.Repetition, Key: "a"}, counted(effect.Fresh, "b", 25, 25),
	}})
	w := counted(effect.Tested, "", 50, 125)
	w.Done = 4
	if got := model.Compare(w).Differences; len(got) != 1 || got[0].Expected != "25" || got[0].Seen != "50" {
		t.Errorf("%+v", got)
	}
}
