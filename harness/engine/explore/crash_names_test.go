package explore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestACrashPointFindsAScriptThatANewProcessSendsInFull(t *testing.T) {
	name := func(form string) string {
		return newPointNamer().take(schedule.Step{Store: schedule.Redis, Kind: schedule.Statement, Form: form, Writes: true}).name
	}
	for form, want := range map[string]bool{"EVAL/15": true, "EVAL/4": false, "HSET/15": false} {
		if same := name(form) == name("EVALSHA/15"); same != want {
			t.Errorf("%s is the same step: %v, want %v", form, same, want)
		}
	}
}
