package schedule

import (
	"testing"

	"pgregory.net/rapid"
)

var anyFootprint = rapid.Custom(func(t *rapid.T) (f Footprint) {
	f.All = rapid.IntRange(0, 9).Draw(t, "all") == 0
	for range rapid.IntRange(0, 3).Draw(t, "uses") {
		rows := ""
		if value := rapid.SampledFrom([]string{"", "1", "2"}).Draw(t, "value"); value != "" {
			rows = Cells([]Cell{{"id", value}})
		}
		use := Use{Of: rapid.SampledFrom([]string{"a", "b"}).Draw(t, "of"), Rows: rows, As: Access(rapid.IntRange(1, int(frees)*2-1).Draw(t, "as"))}
		f = f.Union(Footprint{Uses: []Use{use}})
	}
	return f
})

func TestIndependenceIsSymmetricAndNeverAssumed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f, g, h := anyFootprint.Draw(t, "f"), anyFootprint.Draw(t, "g"), anyFootprint.Draw(t, "h")
		if Independent(f, g) != Independent(g, f) {
			t.Fatal("not symmetric")
		}
		if Independent(f.Union(h), g) && !Independent(f, g) {
			t.Fatal("touching more cannot make two steps independent")
		}
		if Independent(f.AnyRows(), g) && !Independent(f, g) {
			t.Fatal("using any rows cannot make two steps independent")
		}
		all := f.Union(g).Union(h).AnyRows()
		if all.Includes(f.AnyRows()) != true || Independent(f.SharedWith(all), g.SharedWith(all)) && !Independent(f, g) && !numbersAlone(f, g) {
			t.Fatal("what others notice was left out")
		}
	})
}

// numbersAlone tells whether two footprints affect each other only in the order of the numbers that they draw, which may be left out.
func numbersAlone(f, g Footprint) bool {
	without := func(f Footprint) Footprint {
		out := Footprint{All: f.All}
		for _, use := range f.Uses {
			use.As &^= Numbers
			out.Uses = append(out.Uses, use)
		}
		return out
	}
	return Independent(without(f), without(g))
}

// Two payments, each in a transaction.
func TestWhatATransactionTouchesMattersWhenItMatters(t *testing.T) {
	row := func(as Access, id string) Footprint {
		return Footprint{Uses: []Use{{Of: "accounts", Rows: Cells([]Cell{{"id", id}}), As: as}}}
	}
	for name, test := range map[string]struct {
		f, g Footprint
		want bool
	}{
		"an uncommitted change is not read":              {row(Sees|Locks, "1"), row(Sees, "1"), true},
		"a committed change is read":                     {row(Sees|Locks, "1").End(), row(Sees, "1"), false},
		"two changes of a row wait for each other":       {row(Sees|Locks, "1"), row(Sees|Locks, "1"), false},
		"two rows do not":                                {row(Sees|Locks, "1"), row(Sees|Locks, "2"), true},
		"any row may be the one":                         {row(Sees|Locks, "1"), WriteFootprint("accounts"), false},
		"two ends commute":                               {row(Sees|Locks, "1").End(), row(Sees|Locks, "1").End(), true},
		"a reference needs the row, not its balance":     {row(Refers, "1"), row(Sees|Locks, "1").End(), true},
		"a reference waits for a deletion":               {row(Refers, "1"), row(Sees|Locks|Deletes, "1"), false},
		"a new row is not seen before its commit":        {row(Inserts, "1"), Reading("accounts"), true},
		"an end frees what was locked and never changed": {row(Locks, "1").End(), row(Locks, "1"), false},
	} {
		if got := Independent(test.f, test.g); got != test.want {
			t.Errorf("%s: independent %v", name, got)
		}
	}
}
