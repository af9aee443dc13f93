package loadgen

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestAllClientsWaitAsLongAsTheRateLimitAsks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for asked, want := range map[time.Duration]time.Duration{0: 0, 2 * time.Second: 2 * time.Second, time.Hour: 0} {
			var m limiter
			m.slowDown(asked)
			began := time.Now()
			if err := m.wait(t.Context()); err != nil || time.Since(began) != want {
				t.Errorf("asked for %v: waited %v, %v", asked, time.Since(began), err)
			}
		}
	})
}
