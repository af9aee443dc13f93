package effect_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
)

// A service adds up its requests in memory, and saves the sum later. The first sum makes the row.
func TestOnlyALateRowThatRequestsShareIsTheFirstStepOfItsSum(t *testing.T) {
	sum := func(n int) []byte { return fmt.Appendf(nil, `{"route": "orders", "hits": %d}`, n) }
	for lateRow, asked := range map[string]bool{"orders": false, "another": true} {
		end := time.Unix(1e9, 0)
		f := effect.Facts{Started: end, Declared: effect.Declared{NotCompared: []string{"sums.hits"}}}
		first := effect.Change{Store: effect.Postgres, Tx: "first", Table: "sums", Row: lateRow, New: sum(1)}
		f.Controls = []effect.Window{{Kind: effect.Late, End: end, Changes: []effect.Change{first}}}
		for n := 1; n <= 3; n++ {
			key := fmt.Sprint("operation-", n)
			step := effect.Change{Store: effect.Postgres, Tx: key, Table: "sums", Row: "orders", Old: sum(n), New: sum(n + 1)}
			f.Controls = append(f.Controls,
				effect.Window{Kind: effect.Fresh, Key: key, End: end, Changes: []effect.Change{newRow("orders", 70+n, key), step}},
				effect.Window{Kind: effect.Repetition, Key: key, End: end})
		}
		if got := effect.Classify(f).Controls().Differences; (len(got) > 0) != asked {
			t.Errorf("the late row %q: %+v", lateRow, got)
		}
	}
}
