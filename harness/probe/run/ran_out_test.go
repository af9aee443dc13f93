package run

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

func TestOnlyLastingRefusalsOfNewKeysEndTheTraffic(t *testing.T) {
	for name, c := range map[string]struct {
		between func(n int) (key string, status int) // follows each refusal
		every   time.Duration
		stops   bool
	}{
		"replays come between":    {func(int) (string, int) { return "old", 201 }, time.Second, true},
		"new keys still succeed":  {func(n int) (string, int) { return fmt.Sprint("new", n), 201 }, time.Second, false},
		"each key succeeds later": {func(n int) (string, int) { return fmt.Sprint(n), 201 }, time.Second, false},
		"it is over at once":      {func(int) (string, int) { return "old", 201 }, time.Millisecond, false},
	} {
		w := &refusals{succeeded: map[string]bool{"old": true}, routes: map[string]*refusing{}}
		for n := range 2 * refusedKeys {
			at := &history.Attempt{DoneNS: int64(n) * int64(c.every)}
			w.add(&history.Operation{Key: fmt.Sprint(n)}, at, 409, refusedFor)
			key, status := c.between(n)
			w.add(&history.Operation{Key: key}, at, status, refusedFor)
		}
		if w.stopped != c.stops {
			t.Errorf("%s: stopped is %v", name, w.stopped)
		}
	}
}
