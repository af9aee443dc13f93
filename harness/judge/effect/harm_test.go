package effect_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestDifferencesAreRankedByTheirStructure(t *testing.T) {
	work := func(s *service) {
		s.insert("a", columns{"order": s.op.order})
		s.insert("b", columns{"order": s.op.order, "n": s.op.total()})
		s.add("c", "n", s.op.quantity)
		debit(s)
	}
	c := plain(0, twice(seedRow("c", columns{"n": 0}), work, true))
	f := c.record()
	var got []string
	for _, d := range effect.Classify(f).Compare(*f.Traffic).Differences {
		got = append(got, d.Place.String())
	}
	if want := []string{"accounts.balance", "c.n", "b", "a"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyRowsThatAReportMayShowGetTheirValues(t *testing.T) {
	row := func(key string, n int) []effect.Change { return []effect.Change{newRow("payments", n, key)} }
	f := effect.Facts{Declared: effect.Declared{NoEvidence: true}}
	for n := range 3 {
		key := fmt.Sprint("operation-", n)
		f.Controls = append(f.Controls, effect.Window{Kind: effect.Fresh, Key: key, Changes: row(key, n)}, effect.Window{Kind: effect.Repetition, Key: key})
	}
	w := effect.Classify(f).Witness(1)
	w.Note(slices.Concat(row("once", 7), row("twice", 8), row("twice", 9)))
	all := w.Executions("")
	if len(all) != 3 || all[0].Values != nil || !maps.Equal(all[2].Values, map[string]string{"id": "9", "of": "twice"}) || w.Executions("once")[0].Values == nil {
		t.Errorf("%+v", all)
	}
}

// No answer names a row here, as with a form that redirects.
func TestALogDoesNotLeadTheDoubledWork(t *testing.T) {
	credit := func(n int) effect.Change {
		user := func(credit int) []byte { return fmt.Appendf(nil, `{"id": 7, "credit": %d}`, credit) }
		return effect.Change{Store: effect.Postgres, Tx: fmt.Sprint(n), Table: "users", Row: "7", Old: user(500 * n), New: user(500*n + 500)}
	}
	for want, work := range map[string]func(n int) effect.Change{
		"users.credit": credit,
		"shifts":       func(n int) effect.Change { return newRow("shifts", n, "ann") },
	} {
		execution := func(n int) []effect.Change { return []effect.Change{newRow("activity", n, "ann"), work(n)} }
		f := effect.Facts{Declared: effect.Declared{NoEvidence: true}}
		for n := range 3 {
			key := fmt.Sprint("operation-", n)
			fresh := effect.Window{Kind: effect.Fresh, Key: key, Changes: execution(n + 10)}
			f.Controls = append(f.Controls, fresh, effect.Window{Kind: effect.Repetition, Key: key})
		}
		raced := effect.Window{Kind: effect.Tested, Changes: slices.Concat(execution(13), execution(14)), Read: []string{"public.shifts"}}
		raced.Done = 1
		if got := effect.Classify(f).Compare(raced).Differences; len(got) != 2 || got[0].Place.String() != want {
			t.Errorf("want %s first: %+v", want, got)
		}
	}
}
