package speed

import (
	"slices"
	"testing"
	"time"
)

func TestATimerIsWatchedUpToAMinuteAndNamedBeyond(t *testing.T) {
	timers := Timers{
		{Site: "jobs.js:3", Lasts: time.Second},
		{Site: "jobs.js:5", Lasts: time.Minute},
		{Site: "jobs.js:7", Lasts: 2 * time.Minute},
		{Site: "jobs.js:7", Lasts: time.Hour},
	}
	if timers.FireWithin() != time.Minute || !slices.Equal(timers.TooLong(), []string{"the timer of 1h0m0s at jobs.js:7"}) {
		t.Errorf("waits for %v, and names %q", timers.FireWithin(), timers.TooLong())
	}
}
