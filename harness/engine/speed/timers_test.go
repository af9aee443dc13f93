package speed

import (
	"slices"
	"testing"
	"time"
)

func TestEachSiteOfALongTimerIsFiredOnce(t *testing.T) {
	timers := Timers{
		{Site: "jobs.js:3", Lasts: time.Second},
		{Site: "jobs.js:5", Lasts: time.Minute},
		{Site: "jobs.js:7", Lasts: 2 * time.Minute},
		{Site: "jobs.js:7", Lasts: time.Hour},
	}
	sites, longest := timers.LongerThan(time.Second)
	if timers.FireWithin() != time.Minute || longest != time.Hour || !slices.Equal(sites, []string{"jobs.js:5", "jobs.js:7"}) {
		t.Errorf("meets ticks within %v, and fires %q, up to %v", timers.FireWithin(), sites, longest)
	}
}
