package statement

import (
	"strings"
	"testing"
)

func TestATextThatIsNestedTooDeeplyMayDoAnything(t *testing.T) {
	for _, c := range []struct {
		open, close string
		levels      int
		want        Kind
	}{
		{"(", " AND b)", 500, Rows},
		{"(SELECT ", ")", 100, Rows},
		{"((SELECT ", ") + 1)", 8, Rows},
		{"((SELECT ", ") + 1)", 60, Other},
		{"(", ")", 100_000, Other},
	} {
		sql := "SELECT " + strings.Repeat(c.open, c.levels) + "a" + strings.Repeat(c.close, c.levels)
		if got := Parse(sql).Statements[0].Kind; got != c.want {
			t.Errorf("%d levels of %q are of kind %q, want %q", c.levels, c.open, got, c.want)
		}
	}
}

func TestAQueryInReturningIsRead(t *testing.T) {
	got := Parse("INSERT INTO a VALUES (1) RETURNING (SELECT n FROM b)").Statements[0].Tables
	if len(got) != 2 || got[1].Name != "b" {
		t.Errorf("the tables are %v, want a and b", got)
	}
}
