package run

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestOnlyAnEarlierFaultAtTheSamePlaceExcusesOneThatStruckNothing(t *testing.T) {
	missed := verdict.Window{Fault: 2, Kind: "path-hang", On: "database", FromNS: 30, UntilNS: 40, Attempts: 1}
	for on, doubts := range map[string]int{"database": 0, "redis": 1} {
		earlier := verdict.Window{Fault: 1, Kind: "path-refuse", On: on, FromNS: 10, UntilNS: 20, Hits: 1, Attempts: 1}
		run := verdict.Run{Windows: []verdict.Window{earlier, missed}}
		if got := faultsWithoutEffect(&run); len(got) != doubts || len(run.Verdict.NotChecked) != 1-doubts {
			t.Errorf("after a fault on %s: %q, not checked: %q", on, got, run.Verdict.NotChecked)
		}
	}
}
