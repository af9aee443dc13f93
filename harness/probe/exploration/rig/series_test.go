package rig

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

func TestWhichSearchesLeaveTheirDataToOthers(t *testing.T) {
	anError, doubled := schedule.Violation{Invariant: "someone-succeeds"}, schedule.Violation{Invariant: "at-most-once"}
	for name, c := range map[string]struct {
		violated []schedule.Violation
		asks     []result.Question
		want     pool.State
	}{
		"no step to hold":      {nil, result.AskEach(result.NoSteps, "no proxy"), pool.Working},
		"an open key":          {nil, result.AskEach(result.Unfinished, "no answer"), pool.Changed},
		"an error answer":      {[]schedule.Violation{anError}, nil, pool.Changed},
		"and doubled work too": {[]schedule.Violation{anError, doubled}, nil, pool.Changed},
	} {
		x := newRig(Options{})
		x.Lease = &pool.Lease{Shared: true}
		x.useTestbed(&testbed.Testbed{})
		x.NoteResult(len(c.violated), verdict.Ask(c.asks...), nil)
		if got := x.stateOfTestbed(t.Context()); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
