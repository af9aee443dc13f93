package effect

import (
	"fmt"
	"testing"
)

func TestOnlyRepetitionsThatAreToldTheirOwnRowsCreateAgain(t *testing.T) {
	row := func(table, id string) Change {
		return Change{Store: Postgres, Tx: id, Table: table, Row: id, New: fmt.Appendf(nil, `{"id": %q, "item": "tea"}`, id)}
	}
	for name, c := range map[string]struct {
		edit func(*Facts)
		want bool
	}{
		"each has its row":        {func(*Facts) {}, true},
		"one repetition":          {func(f *Facts) { f.Controls = append(f.Controls[:2], f.Controls[3]) }, false},
		"the first answer again":  {func(f *Facts) { f.Controls[1].Answer = f.Controls[0].Answer }, false},
		"a repetition without it": {func(f *Facts) { f.Controls[2].Changes = nil }, false},
		"rows that may repeat":    {func(f *Facts) { f.Declared.NotCompared = []string{"orders"} }, false},
		"a file that shows in some": {func(f *Facts) {
			f.Controls[1].Changes = append(f.Controls[1].Changes, Change{Store: Files, Table: "file invoices/*", New: []byte(`{}`)})
		}, true},
		"work that has slipped": {func(f *Facts) {
			f.Controls[1].Changes = append(f.Controls[1].Changes, row("parcels", "parcel-1"))
		}, false},
	} {
		var f Facts
		for n, kind := range []Kind{Fresh, Repetition, Repetition, Fresh} {
			id := fmt.Sprint("order-", n)
			f.Controls = append(f.Controls, Window{
				Kind: kind, Key: fmt.Sprint("key-", n/3), Answer: fmt.Sprintf(`{"id": %q}`, id), Changes: []Change{row("orders", id)},
			})
		}
		c.edit(&f)
		if got := CreatesAgain(Classify(f)); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
