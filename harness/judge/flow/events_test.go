package flow

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestTwoTypesOfEventsThatSendOneCallAreFound(t *testing.T) {
	for _, c := range []struct {
		secondType, call string
		want             int
	}{
		{"mention", `{"body": {"thread": "t17"}}`, 1},
		{"message", `{"body": {"thread": "t17"}}`, 0},
		{"mention", `{"body": {"thread": "t17"}, "key": "k"}`, 0},
		{"mention", `{"body": {"text": "ping"}}`, 0},
	} {
		event := func(kind string) Step {
			sent := effect.Change{Store: effect.Calls, Table: "POST /replies", New: []byte(c.call)}
			return Step{Route: "POST /events", Request: kind + " t17", Type: kind, Changes: []effect.Change{sent}}
		}
		if got := Find([]Step{event("message"), event(c.secondType)}); len(got) != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestLateCallsThatOneTypeOfEventExplainsAreNotFound(t *testing.T) {
	call := effect.Change{Store: effect.Calls, Table: "POST /replies", New: []byte(`{"thread": "t17"}`)}
	event := func(kind string, late ...effect.Change) Step {
		return Step{Route: "POST /events", Request: kind + " t17", Type: kind, Late: late}
	}
	steps := []Step{event("message"), event("mention"), event("mention", call, call)}
	if got := Find(steps); len(got) != 0 {
		t.Errorf("%+v", got)
	}
	if got := Find([]Step{steps[0], steps[2]}); len(got) != 1 {
		t.Errorf("after one event of each type: %+v", got)
	}
}
