package invariant

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestARowOfAQueryThatMustReturnNoneIsAViolation(t *testing.T) {
	held := evidence.AlwaysRows{AlwaysQuery: evidence.AlwaysQuery{Name: "sum-is-zero"}}
	broken := evidence.AlwaysRows{
		AlwaysQuery: evidence.AlwaysQuery{Name: "no-negative-balance", SQL: "SELECT"}, Columns: []string{"id", "balance"}, Rows: [][]string{{"7", "-5"}}, Count: 1,
	}
	old, failed := broken, held
	old.Before, failed.Failed = 1, "division by zero"
	for _, c := range []struct {
		name    string
		queries []evidence.AlwaysRows
		want    result.Status
		says    string
	}{
		{"no row", []evidence.AlwaysRows{held}, result.Held, ""},
		{"a row", []evidence.AlwaysRows{held, broken}, result.Violated, "The query no-negative-balance returned 1 row, such as id 7, balance -5."},
		{"a row beside a failure", []evidence.AlwaysRows{failed, broken}, result.Violated, "id 7, balance -5"},
		{"a row from before", []evidence.AlwaysRows{held, old}, result.Inconclusive, "before the first request"},
		{"a failure", []evidence.AlwaysRows{failed, held}, result.Inconclusive, "the query sum-is-zero failed: division by zero"},
	} {
		in := service(contract.Spec{}, []string{"a"}, []int{201}, 1)
		in.Evidence.Always = c.queries
		f := findingOf(Judge(in), "always")
		said := f.Why
		if len(f.Violations) > 0 {
			said = f.Violations[0].Sentence
		}
		if f.Status != c.want || f.Looked != int64(len(c.queries)) || !strings.Contains(said, c.says) {
			t.Errorf("%s: %+v", c.name, f)
		}
	}
}
