package durable

import (
	"strings"
	"testing"
)

func TestWritesAreDurableOnlyAtTheirOwnCommit(t *testing.T) {
	var w Writes[int]
	for i, step := range []struct {
		conn  int
		write string
		after State
		want  string
	}{
		{1, "a", Open, ""},
		{2, "b", Committed, "b"},
		{2, "", Committed, ""},
		{1, "c", Open, ""},
		{1, "", Committed, "a c"},
		{1, "d", Open, ""},
		{1, "", Undone, ""},
		{1, "", Committed, ""},
	} {
		if got := strings.Join(w.Step(step.conn, step.write, step.after), " "); got != step.want {
			t.Errorf("step %d makes %q durable, want %q", i+1, got, step.want)
		}
	}
}
