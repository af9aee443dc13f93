package effect

import (
	"fmt"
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
