package bystander

import (
	"context"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/joblib"
)

// oneQueue answers each script with its name and counts.
type oneQueue struct{ waiting string }

func (q *oneQueue) RunScript(context.Context, string, ...string) ([][]string, error) {
	return [][]string{{"jobs", q.waiting, "0", "0", "0"}}, nil
}

func (*oneQueue) EndScripts(context.Context) {}

func TestTheProgressOfAnEarlierJobIsNoChangeOfARequest(t *testing.T) {
	library := joblib.Library{Name: "Jobs", Find: "find", Count: "count", Records: []joblib.Record{{Name: "jobs", With: []string{"state"}}}}
	open, done := []byte(`{"id":1,"state":"open"}`), []byte(`{"id":1,"state":"done"}`)
	for name, c := range map[string]struct {
		before, after string
		old           []byte
		left          int
	}{
		"an earlier job ends":      {"2", "1", open, 1},
		"no job was due":           {"0", "0", open, 2},
		"the queue grows":          {"1", "2", open, 2},
		"one ends, and one is new": {"1", "1", nil, 2},
	} {
		queue := &oneQueue{c.before}
		stores := func(string) []joblib.Scripter { return []joblib.Scripter{queue} }
		b := Bystander{jobs: joblib.NewTracker([]joblib.Library{library}, "", stores, new(joblib.Memory))}
		b.noteEarlierJobs(t.Context())
		queue.waiting = c.after
		got := b.WithoutEarlierJobs(t.Context(), []effect.Change{
			{Store: effect.Postgres, Table: "orders", New: open}, {Store: effect.Postgres, Table: "jobs", Old: c.old, New: done},
		})
		if len(got) != c.left || got[0].Table != "orders" {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
