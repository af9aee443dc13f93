package cause

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestACauseSaysWhenTheDuplicateWentToAnotherProcess(t *testing.T) {
	const memory, same = "in memory cannot stop it", "The same process recognises"
	blind, compared := []string{"1" + order, "2" + order}, result.Ledger{{Place: "orders", Account: result.AccountCompared}}
	for name, c := range map[string]struct {
		steps  []string
		shared string
		result schedule.Result
		want   string
	}{
		"keys in memory":        {blind, "false", schedule.Result{Ledger: compared}, same},
		"no controls":           {blind, "false", schedule.Result{}, memory},
		"one process fails too": {blind, "false", schedule.Result{Ledger: compared, Afterwards: []schedule.Violation{{Repeated: true}}}, memory},
		"a mutex":               {[]string{"1" + look, "2" + look, "1" + order, "2" + order}, "false", schedule.Result{Ledger: compared}, memory},
		"a claim in a table":    {[]string{"1" + claim, "2" + claim}, "false", schedule.Result{}, OtherProcess},
		"one process":           {blind, "true", schedule.Result{Ledger: compared}, ""},
		"not recorded":          {blind, "", schedule.Result{Ledger: compared}, ""},
	} {
		c.result.Schedule = play(twice, c.steps...)
		c.result.Schedule.Setup = map[string]string{"shared": c.shared}
		got := OfSearch(c.result).Conclusion
		if !strings.Contains(got, c.want) || strings.Contains(got, "went to another process") != (c.want != "") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
