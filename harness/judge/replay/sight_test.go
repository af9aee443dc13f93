package replay

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestWorkOnDataThatTheRecordingHasNotSeenIsNamed(t *testing.T) {
	rows := []effect.Change{{Store: effect.Postgres, Table: "orders"}}
	job, call := []effect.Change{{Store: effect.Redis}}, []effect.Change{{Store: effect.Calls}}
	for name, c := range map[string]struct {
		then   Recorded
		isLate bool
		want   string
	}{
		"the started service":       {Recorded{}, false, ""},
		"the same database":         {Recorded{Sight: SomeData, Changes: rows}, false, ""},
		"late work in it":           {Recorded{Sight: SomeData}, true, ""},
		"a job that writes to it":   {Recorded{Sight: SomeData, Changes: job}, false, ""},
		"a rollback and a call":     {Recorded{Sight: SomeData, Changes: call}, false, "orders"},
		"a job, and rows in memory": {Recorded{Sight: NoDatabase, Changes: job}, true, "orders"},
	} {
		if got := c.then.UnseenTable(rows, c.isLate); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
