package record

import (
	"fmt"
	"slices"
	"testing"
)

// stored is an event whose service stores its body, and sends a statement that depends on the event.
func stored(field, word, order, sql string) deed {
	body := fmt.Sprintf(`{%q: %q, "order": %q}`, field, word, order)
	return deed{body: body, now: body, sql: []string{"insert into ledger " + sql}}
}

func TestEventsAreNamedByTheWordInWhichTheyDiffer(t *testing.T) {
	pending, paid := stored("eventCode", "PENDING", "100042", "a"), stored("eventCode", "PAID", "100042", "b")
	for _, deeds := range [][]deed{{pending, paid}, {paid, pending}} {
		if got := slices.Sorted(slices.Values(namesOf(recordDeeds(t, deeds...).Kept))); !slices.Equal(got, []string{"POST /a PAID", "POST /a PENDING"}) {
			t.Errorf("%q", got)
		}
	}
}

func TestAWordThatMayBeDataOrASecretNamesNoOperation(t *testing.T) {
	for name, deeds := range map[string][]deed{
		"two objects": {stored("note", "red", "1001", "a"), stored("note", "blue", "1002", "b")},
		"a password":  {stored("password", "red", "1001", "a"), stored("password", "blue", "1001", "b")},
		"each operation has several": {
			stored("note", "red", "1001", "a"), stored("note", "blue", "1001", "b"),
			stored("note", "green", "1001", "a"), stored("note", "pink", "1001", "b"),
		},
	} {
		if got := namesOf(recordDeeds(t, deeds...).Kept); !slices.Equal(got, []string{"POST /a (variant 1)", "POST /a (variant 2)"}) {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestATypeReplacesTheWorkInANameOnlyIfTheEventsShareARow(t *testing.T) {
	for number, want := range map[string][]string{
		"100042": {"POST /a HELD", "POST /a FREED"}, "7": {"POST /a (lowers ledger.n)", "POST /a (raises ledger.n)"},
	} {
		row := func(state string, n int) string {
			return fmt.Sprintf(`{"number": %q, "state": %q, "n": %d}`, number, state, n)
		}
		held, freed := stored("eventCode", "HELD", "100042", "a"), stored("eventCode", "FREED", "100042", "a")
		held.old, held.now, freed.old, freed.now = row("new", 55), row("HELD", 50), row("HELD", 50), row("FREED", 55)
		kept := recordDeeds(t, held, freed).Kept
		if !slices.Equal(namesOf(kept), want) {
			t.Errorf("%s: %q", number, namesOf(kept))
		}
	}
}
