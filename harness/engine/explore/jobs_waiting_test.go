package explore

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

func TestOnlyAJobThatAsksAgainWaitsForItsRequest(t *testing.T) {
	read, write, idle := sighting{form: "read"}, sighting{form: "write", writes: true}, sighting{form: "idle"}
	message := sighting{raw: &step.Step{Role: step.Delivers}}
	returned := sighting{raw: &step.Step{Role: step.Delivers, Redelivered: true}}
	for name, c := range map[string]struct {
		steps []sighting
		waits bool
	}{
		"silent":                {nil, false},
		"slow after its work":   {[]sighting{read, write, write}, false},
		"beside a poller":       {[]sighting{read, idle, idle}, false},
		"two messages":          {[]sighting{message, message}, false},
		"it looks again":        {[]sighting{read, read}, true},
		"its message came back": {[]sighting{message, returned}, true},
	} {
		s := &Stage{}
		j := &s.jobs
		j.init()
		j.active.Store(true)
		j.idleKeys[keyOf(idle, step.Ending{})] = true
		waits := JobsAskAgain(s, func() {
			for _, seen := range c.steps {
				j.underWay[seen.raw] = passage{seen, &Process{}, &ownership{}}
				j.left(seen.raw, func() step.Ending { return step.Ending{} })
			}
		})
		if waits != c.waits {
			t.Errorf("%s: got %v", name, waits)
		}
	}
}
