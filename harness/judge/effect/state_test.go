package effect

import (
	"fmt"
	"slices"
	"testing"
)

func TestAWrongStateIsNamedWithTheUsualOne(t *testing.T) {
	desk := func(state string) []Change {
		row := func(state string) []byte { return fmt.Appendf(nil, `{"id": 3, "state": %q}`, state) }
		return []Change{{Store: Postgres, Table: "desks", Row: "3", Old: row("free"), New: row(state)}}
	}
	f := Facts{Declared: Declared{Rewound: true}}
	for range 3 {
		f.Controls = append(f.Controls, Window{Kind: Fresh, Changes: desk("taken")}, Window{Kind: Repetition})
	}
	var headlines []string
	for _, d := range Classify(f).Compare(Window{Kind: Tested, Operations: Operations{Done: 1}, Changes: desk("closed")}).Differences {
		headlines = append(headlines, d.Headline)
	}
	if !slices.Contains(headlines, `desks.state is "closed" instead of "taken"`) {
		t.Errorf("got %q", headlines)
	}
}
