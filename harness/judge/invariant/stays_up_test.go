package invariant

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestACrashCountsBeforeTheFirstFault(t *testing.T) {
	crash := func(at int64, signal string) []verdict.Crash {
		return []verdict.Crash{{Process: "server 1", AtNS: at, Signal: signal, Times: 1, Lines: []string{"panic: no paper"}}}
	}
	fault := history.Event{Fault: &history.Fault{ID: 1, Phase: history.FaultBegan, AtNS: 100}}
	for _, c := range []struct {
		name    string
		crashes []verdict.Crash
		events  []history.Event
		want    result.Status
	}{
		{"none", nil, nil, result.Held},
		{"without a fault", crash(50, ""), nil, result.Violated},
		{"before the fault", crash(50, "segmentation fault"), []history.Event{fault}, result.Violated},
		{"after the fault began", crash(150, ""), []history.Event{fault}, result.Held},
		{"by another program", crash(50, "killed"), nil, result.Inconclusive},
	} {
		in := service(contract.Spec{}, []string{"a"}, []int{201}, 1)
		in.Processes, in.Crashes = 2, c.crashes
		if c.events != nil {
			in.Events = sequence(c.events, nil)
		}
		if f := findingOf(Judge(in), "stays-up"); f.Status != c.want || f.Looked != 2 {
			t.Errorf("%s: %+v", c.name, f)
		}
	}
}
