package effect_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// In each row, every attempt makes a call to a host that the target file does not name.
func TestOnlyTheSameCallAboutTheOperationIsProvenToBeWork(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		name, path string
		values     func(key string, attempt int) string
		convicted  bool
	}{
		{"it has the key", "/pay", func(key string, _ int) string { return `"body": {"of": "` + key + `"}` }, true},
		{"it puts a value of the request", "/pay", func(string, int) string { return `"method": "PUT", "body": 900` }, true},
		{"it may look a value up", "/find", func(string, int) string { return `"body": {"sum": 900}` }, false},
		{"it is a query", "/gql", func(key string, _ int) string { return `"body": {"query": "{ a(of: ` + key + `) }"}` }, false},
		{"it is a mutation", "/gql", func(key string, _ int) string { return `"body": {"query": "mutation { a(of: ` + key + `) }"}` }, true},
		{"it has a new key each time", "/pay", func(_ string, n int) string { return fmt.Sprintf(`"key": "k%d", "body": 900`, n) }, true},
		{"it says nothing of the operation", "/in", func(string, int) string { return `"body": {"seen": "checkout"}` }, false},
		{"it has an id of the attempt", "/in", func(key string, n int) string { return fmt.Sprintf(`"body": ["%s", "t%d"]`, key, n) }, false},
		{"it has the time", "/in", func(key string, _ int) string { return fmt.Sprintf(`"body": ["%s", %d]`, key, now.Unix()) }, false},
		{"it has the time of its order", "/in", func(key string, _ int) string { return fmt.Sprintf(`"body": ["%s", %d]`, key, now.UnixMilli()) }, true},
		{"its name is that of a log", "/v1/logs", func(key string, _ int) string { return `"body": {"of": "` + key + `"}` }, true},
	} {
		kind := "POST " + c.path + " at other.example"
		f := effect.Facts{Started: now.Add(-time.Second), Declared: effect.Declared{UndeclaredCalls: []string{kind}}}
		for n := range 6 {
			key := fmt.Sprintf("operation-%d", n/2)
			w := effect.Window{Kind: effect.Repetition, Key: key, Request: `{"amount": 900}`, End: now}
			w.Changes = []effect.Change{{Store: effect.Calls, Table: kind, New: []byte("{" + c.values(key, n) + "}")}}
			if n%2 == 0 {
				w.Kind = effect.Fresh
				w.Changes = append(w.Changes, effect.Change{
					Store: effect.Postgres, Table: "orders", Row: fmt.Sprint(70 + n), New: fmt.Appendf(nil, `{"id": %d}`, 70+n),
				})
			}
			f.Controls = append(f.Controls, w)
		}
		found := effect.Classify(f).Controls()
		if len(found.Differences) != 1 || len(found.Effects()) == 1 != c.convicted {
			t.Errorf("%s: %+v", c.name, found.Differences)
		}
	}
}
