package crashes

import (
	"testing"
	"time"
)

func TestAConsumerStartsAgainOnceItsPausesCostMoreThanAStart(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		before, last, start time.Duration
		grows               bool
	}{
		"the pause doubles":    {2 * s, 4 * s, s, true},
		"the first point":      {0, 4 * s, s, false},
		"each point is slow":   {4 * s, 5 * s, s, false},
		"a start takes longer": {2 * s, 4 * s, 4 * s, false},
	} {
		if got := (backoff{before: c.before, last: c.last}).grows(c.start); got != c.grows {
			t.Errorf("%s: grows is %v", name, got)
		}
	}
}
