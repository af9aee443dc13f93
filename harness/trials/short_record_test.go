package trials

import (
	"strings"
	"testing"
	"time"
)

func TestTheShortRecordSumsUpByInvariantAndNamesWhatWasMissed(t *testing.T) {
	line := func(name, invariant string, caught int, took time.Duration, found *SearchResult) RecordLine {
		v := Variant{Name: name, Invariant: invariant}
		return RecordLine{Variant: v, Runs: 2, Caught: caught, Median: took, Longest: 2 * took, Found: found}
	}
	var page strings.Builder
	err := Record{Runs: 2, Seed: 1, Lines: []RecordLine{
		line("a", "recovers", 1, 3*time.Second, nil),
		line("b", "at-most-once", 2, time.Second, &SearchResult{Runs: 1, Caught: 1}),
		line("c", "at-most-once", 2, time.Second, &SearchResult{Runs: 1}),
	}}.WriteShort(&page)
	want := `| at-most-once | 2 | 4 of 4 | 1.0 s (2.0 s) | 1 of 2 |
| recovers | 1 | 1 of 2 | 3.0 s (6.0 s) | – |
| all | 3 | 5 of 6 | 1.0 s (6.0 s) | 1 of 2 |

Missed at least once: a, c.`
	if err != nil || !strings.Contains(page.String(), want) {
		t.Errorf("%v\n%s", err, page.String())
	}
}
