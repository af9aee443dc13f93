package record

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheRowThatAClickHasAddedIsFollowed(t *testing.T) {
	list := func(ids string) (values []Value) {
		for i, id := range strings.Fields(ids) {
			values = append(values, Value{Place: fmt.Sprint("json[].id #", i+1), Kind: "project", Text: id})
		}
		return values
	}
	added := list("1 2 3 4 5 6")[5]
	for name, c := range map[string]struct{ before, after, want string }{
		"no other rows":              {"", "1", "1"},
		"the same rows":              {"1 2 3 4 5", "1 2 3 4 5 6", "6"},
		"a seed has its id":          {"1 2 3 4 5 6 7", "1 2 3 4 5 6 7 8", "8"},
		"the newest comes first":     {"2 1", "3 2 1", "3"},
		"the list is shown once":     {"", "11 12 13 14 15 16", "16"},
		"nothing tells, so it stays": {"", "11 12", "6"},
	} {
		r := newRenewed()
		r.learn(nil, list(c.before))
		r.learn([]Value{added}, list(c.after))
		if got := r.textOf(added); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
