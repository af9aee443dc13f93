package evidence

import "testing"

func tableOf(rows ...Row) Table { return Table{Rows: rows} }

func TestWhatMovedIsAddedUpWithoutSigns(t *testing.T) {
	balance := func(key, cents string) Row { return Row{Key: key, Values: map[string]string{"cents": cents}} }
	before := tableOf(balance("1", "100"), balance("2", "0"))
	for name, c := range map[string]struct {
		after Table
		by    float64
		ok    bool
	}{
		"one to the other":  {tableOf(balance("2", "30"), balance("1", "70")), 60, true},
		"nothing":           {before, 0, true},
		"random keys":       {tableOf(balance("a7", "100"), balance("b9", "0")), 0, false}, // of the same accounts in another database
		"an account is new": {tableOf(balance("1", "100"), balance("2", "0"), balance("3", "5")), 0, false},
	} {
		if by, ok := c.after.TotalChange(before, "cents"); by != c.by || ok != c.ok {
			t.Errorf("%s: %v %v", name, by, ok)
		}
	}
}

// A booking that stands there twice is one more. The note that a duplicate came is not, because no request leaves one if it is alone.
func TestRowsOfTheSameKindAreCounted(t *testing.T) {
	row := func(id, state string) Row { return Row{Key: id, Values: map[string]string{"id": id, "state": state}} }
	var alone, twice, noted []Row
	for n := range fewValues + 1 {
		id := string(rune('a' + n))
		alone, twice = append(alone, row(id, "done")), append(twice, row(id, "done"), row(id+"2", "done"))
		noted = append(noted, row(id, "done"), row(id+"2", "duplicate"))
	}
	if more := tableOf(twice...).CountExtraRows(tableOf(alone...)); more != fewValues+1 {
		t.Errorf("%d more bookings", more)
	}
	if more := tableOf(noted...).CountExtraRows(tableOf(alone...)); more != 0 {
		t.Errorf("%d more notes", more)
	}
}
