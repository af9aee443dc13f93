package effect

import (
	"fmt"
	"testing"
	"time"
)

func TestADeadlineFromBeforeTheTestbedIsRenewedByTheClock(t *testing.T) {
	const lifetime = 14 * 24 * time.Hour
	start := time.Date(2026, 3, 1, 12, 0, 0, 5e6, time.UTC)
	row := func(until time.Time) []byte {
		return fmt.Appendf(nil, `{"id": "s", "until": %q}`, until.Format(time.RFC3339Nano))
	}
	for name, c := range map[string]struct {
		next  func(now, until time.Time) time.Time
		fails bool
	}{
		"from now":           {func(now, _ time.Time) time.Time { return now.Add(lifetime) }, false},
		"in whole seconds":   {func(now, _ time.Time) time.Time { return now.Add(lifetime).Truncate(time.Second) }, false},
		"from its old value": {func(_, until time.Time) time.Time { return until.Add(time.Hour) }, true},
	} {
		var until time.Time
		window := func(kind Kind, ms ...time.Duration) Window {
			w := Window{Kind: kind}
			if kind != Repetition {
				until, w.Done = c.next(start.Add(-1234*time.Second), start.Add(lifetime)), 1
				w.Changes = []Change{{Store: Postgres, Tx: "1", Table: "orders", Row: "1", New: []byte(`{"id": 1, "cents": 500}`)}}
			}
			for _, at := range ms {
				w.End = start.Add(at * time.Millisecond)
				next := c.next(w.End, until)
				w.Changes = append(w.Changes, Change{Store: Postgres, Tx: at.String(), Table: "tokens", Row: "s", Old: row(until), New: row(next)})
				until = next
			}
			return w
		}
		m := Classify(Facts{Declared: Declared{Rewound: true}, Started: start, Controls: []Window{
			window(Fresh, 1000), window(Repetition, 1200), window(Repetition, 1500), window(Fresh, 1700), window(Fresh, 2100),
		}})
		got := m.Compare(window(Tested, 8000, 9500))
		if len(got.Differences)+len(m.Controls().Differences) > 0 != c.fails {
			t.Errorf("a deadline %s: %+v", name, got)
		}
	}
}
