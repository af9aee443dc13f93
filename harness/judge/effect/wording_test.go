package effect

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestAStaleRowLeadsWithItsDataAndALostItemNamesItsList(t *testing.T) {
	start := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, spell := range map[string]func(time.Time) string{
		"text":         func(at time.Time) string { return strconv.Quote(at.Format(time.RFC3339)) },
		"milliseconds": func(at time.Time) string { return fmt.Sprint(at.UnixMilli()) },
	} {
		row := func(state string, at time.Time) []byte {
			return fmt.Appendf(nil, `{"at": %s, "state": %q}`, spell(at), state)
		}
		seeded := row("open", start.Add(-time.Hour))
		window := func(kind Kind, second time.Duration) Window {
			end := start.Add(second * time.Second)
			return Window{Kind: kind, End: end, Operations: Operations{Done: 1}, Changes: []Change{
				{Store: Postgres, Tx: "1", Table: "tickets", Row: "1", Old: seeded, New: row("closed", end)},
				{Store: Redis, Table: "Redis.mails", Row: "mails", Old: []byte(`{"items": 1}`), New: []byte(`{"items": 3}`)},
			}}
		}
		m := Classify(Facts{Declared: Declared{Rewound: true}, Started: start, Controls: []Window{
			window(Fresh, 1), {Kind: Repetition, End: start.Add(time.Second)}, window(Fresh, 2), window(Fresh, 5),
		}})
		tested := window(Tested, 8)
		tested.Changes[1] = Change{Store: Postgres, Tx: "2", Table: "tickets", Row: "1", Old: tested.Changes[0].New, New: seeded}
		var got string
		for _, d := range m.Compare(tested).Differences {
			got += d.Sentence + "\n"
		}
		if !regexp.MustCompile(`(?s)tickets.state.*A stale row of tickets`).MatchString(got) || !strings.Contains(got, "mails got 2 fewer items") {
			t.Errorf("%s: got\n%s", name, got)
		}
	}
}
