package effect

import (
	"fmt"
	"slices"
	"testing"
)

func TestRowsThatEachExecutionReplacesAreRenewed(t *testing.T) {
	block := func(id int) (string, []byte) {
		return fmt.Sprint(id), fmt.Appendf(nil, `{"id": %d, "room": "blue"}`, id)
	}
	var f Facts
	for n := range 3 {
		old, next, again := Change{Store: Postgres, Table: "blocks"}, Change{Store: Postgres, Table: "blocks"}, Change{Store: Postgres, Table: "blocks"}
		old.Row, old.Old = block(100 + 10*n)
		next.Row, next.New = block(101 + 10*n)
		again.Row, again.New = block(102 + 10*n)
		f.Controls = append(f.Controls, Window{Kind: Fresh, Changes: []Change{old, next}}, Window{Kind: Repetition, Changes: []Change{again}})
	}
	if got := Classify(f).Controls().Differences; len(got) != 1 || !got[0].Renewed {
		t.Errorf("%+v", got)
	}
}

func TestAListThatIsSavedWholeIsComparedByTheRowsThatStay(t *testing.T) {
	date := func(id int, price string) Change {
		return Change{Store: Postgres, Table: "dates", Row: fmt.Sprint(id), New: fmt.Appendf(nil, `{"id": %d, "price": %q}`, id, price)}
	}
	without := func(c Change) Change {
		c.Old, c.New = c.New, nil
		return c
	}
	first := []Change{without(date(1, "low")), date(2, "high")}
	again := []Change{without(date(2, "high")), date(3, "high")}
	f := Facts{Declared: Declared{Rewound: true}}
	for range 3 {
		f.Controls = append(f.Controls, Window{Kind: Fresh, Changes: first}, Window{Kind: Repetition, Changes: again})
	}
	compare := func(more ...Change) []Difference {
		return Classify(f).Compare(Window{Kind: Tested, Operations: Operations{Done: 1}, Changes: slices.Concat(first, more)}).Differences
	}
	if got := compare(again...); len(got) > 0 {
		t.Errorf("a duplicate that saves the list again: %+v", got)
	}
	if got := compare(date(3, "high")); len(got) != 1 || !got[0].More || got[0].Queue {
		t.Errorf("a duplicate that adds to the list: %+v", got)
	}
}
