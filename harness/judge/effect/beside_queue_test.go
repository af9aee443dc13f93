package effect

import (
	"fmt"
	"slices"
	"testing"
)

func TestADoubledOrderIsNoQueueIfItsRequestSendsAMessage(t *testing.T) {
	order := func(id, status string) []byte { return fmt.Appendf(nil, `{"id": %q, "status": %q}`, id, status) }
	execution := func(id string) []Change {
		return []Change{
			{Store: Postgres, Tx: id, Table: "orders", Row: id, New: order(id, "pending")},
			{Store: Messages, Table: "messages to orders", New: fmt.Appendf(nil, `{"order": %q}`, id)},
			{Store: Postgres, Tx: id + "-job", Table: "orders", Row: id, Old: order(id, "pending"), New: order(id, "done")},
		}
	}
	for name, c := range map[string]struct {
		ofRequest int // of those changes
		fails     bool
	}{"the request sends it": {2, true}, "a relay sends it": {1, false}} {
		f := Facts{Declared: Declared{Deferred: true}}
		for n := range 3 {
			id, key := fmt.Sprint("order-", n), fmt.Sprint("key-", n)
			f.Controls = append(f.Controls,
				Window{Kind: Fresh, Key: key, Answer: fmt.Sprintf(`{"id": %q}`, id), Changes: execution(id)}, Window{Kind: Repetition, Key: key})
		}
		f.Controls = append(f.Controls, Window{Kind: Handover, Changes: execution("order-7")[:c.ofRequest]})
		twice := Window{Kind: Tested, Operations: Operations{Done: 1}, Changes: slices.Concat(execution("order-8"), execution("order-9"))}
		got := Classify(f).Compare(twice)
		if slices.Contains(got.Effects(), Place{Table: "orders"}) != c.fails {
			t.Errorf("%s: %+v", name, got.Differences)
		}
	}
}
