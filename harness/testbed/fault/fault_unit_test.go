package fault

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// recorder keeps the moments of a timeline; channels let a test wait for them.
type recorder chan history.Fault

func (r recorder) Fault(f history.Fault) { r <- f }

func TestATimelineThatMakesNoSenseIsRefused(t *testing.T) {
	second := time.Second
	good := Spec{Kind: "path-refuse", At: second, For: second, On: Store}
	cases := map[string][]Spec{
		"faults[0].kind":      {{Kind: "path-refuze", For: second, On: Store}},
		"faults[0].at":        {{Kind: "path-refuse", At: -1, For: second, On: Store}},
		"faults[0].for":       {{Kind: "path-refuse", On: Store}},
		"faults[0].on":        {{Kind: "path-refuse", For: second, On: "disk"}},
		"faults[0].replica":   {{Kind: "path-refuse", For: second, On: Store, Replica: -1}},
		"faults[0].delay":     {{Kind: "path-slow", For: second, On: Store}},
		"faults[0].bandwidth": {{Kind: "path-trickle", For: second, On: Store}},
		"faults[0].bad":       {{Kind: "path-flapping", For: second, On: Store}},
		"faults[0].share":     {{Kind: "commit-ack-lost", For: second, On: Database, Share: 1.5}},
		"faults[0].statement": {{Kind: "commit-ack-lost", For: second, On: Database, Statement: "("}},
		"faults[0].code":      {{Kind: "error-share", For: second, On: Database, Code: "serialization"}},
		"faults[0].flag":      {{Kind: "flag", For: second, Flag: "feature_x"}},
		"faults[0].run":       {{Kind: "command", For: second, Run: "rm"}},
		"faults[0].users":     {{Kind: "command", For: second, Run: "erase"}},
		"faults[0].by":        {{Kind: "records-age", For: second}},
		"faults[0].lag":       {{Kind: "failover", For: second, Lag: second}},
		"faults[0].lag: it":   {{Kind: "postgres-crash-unsynced", For: second}},
		"faults[0].by: rep":   {{Kind: "replica-clock", For: second}},
		"faults[0].state":     {{Kind: "records-expire", For: second, State: "open"}},
		"faults[1]: ":         {good, {Kind: "path-hang", At: second + second/2, For: second, On: Both, Replica: 1}},
		"faults[0].table":     {{Kind: "postgres-table-lock", For: second, Table: "Robert'); --"}},
	}
	for want, specs := range cases {
		if err := ValidateAll(specs); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want an error that begins with %q", err, want)
		}
	}
	apart := []Spec{good, {Kind: "path-hang", At: second, For: second, On: Database}, {Kind: "path-hang", At: 2 * second, For: second, On: Store}}
	if err := ValidateAll(apart); err != nil {
		t.Errorf("faults apart in time or path are refused: %v", err)
	}
}
