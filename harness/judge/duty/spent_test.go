package duty

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestAFullQuotaIsToldFromAWorkerThatHasStopped(t *testing.T) {
	queued := effect.Change{Tx: "1", Table: "exports", New: []byte(`{"state": "open"}`)}
	done := effect.Change{Tx: "2", Table: "exports", Old: queued.New, New: []byte(`{"state": "done"}`)}
	counted := effect.Change{Tx: "2", Table: "teams", Row: "1", Old: []byte(`{"used": 0}`), New: []byte(`{"used": 12}`)}
	notice := effect.Change{Tx: "2", Table: "notices", New: []byte(`{"why": "over quota"}`)}
	beat := effect.Change{Tx: "3", Table: "beats", New: []byte(`{"at": "10:15"}`)}
	whole := []effect.Change{queued, done, counted}
	usual := UsualOf(whole, whole)
	for name, c := range map[string]struct {
		later []effect.Change
		want  string
	}{
		"usual":    {whole, ""},
		"capped":   {[]effect.Change{queued, done}, "teams.used"},
		"declined": {[]effect.Change{queued, notice}, "teams.used"},
		"stopped":  {[]effect.Change{queued, beat}, ""},
		"dropped":  {nil, ""},
	} {
		if got := usual.Spent(c.later, c.later); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		if got := usual.Spent(c.later, whole); got != "" {
			t.Errorf("%s, and then a usual operation: got %q", name, got)
		}
	}
}

func TestAJobThatAddsNoMoreRowsHasFilledAQuota(t *testing.T) {
	queued := effect.Change{Tx: "1", Table: "entries", New: []byte(`{"state": "open"}`)}
	begun := effect.Change{Tx: "2", Table: "entries", Old: queued.New, New: []byte(`{"state": "begun"}`)}
	done := effect.Change{Tx: "3", Table: "entries", Old: begun.New, New: []byte(`{"state": "done"}`)}
	waits := effect.Change{Tx: "3", Table: "entries", Old: begun.New, New: []byte(`{"state": "waiting"}`)}
	seat := effect.Change{Tx: "3", Table: "seats", New: []byte(`{"entry": 1}`)}
	whole, full := []effect.Change{queued, begun, done, seat}, []effect.Change{queued, begun, waits}
	usual := UsualOf(whole, whole)
	if got := usual.Spent(full, full); got != "seats" {
		t.Errorf("a full table: got %q", got)
	}
	if got := usual.Spent(whole[:2], whole[:2]); got != "" {
		t.Errorf("jobs that stop half-way: got %q", got)
	}
	if got := usual.WithoutJobs().Spent(full, full); got != "" {
		t.Errorf("requests that leave out their row: got %q", got)
	}
}
