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

func TestOnlyAWorkersOwnSlowTimerMayPoll(t *testing.T) {
	nightly := Timers{{Site: "the scheduled job sweep", Lasts: 24 * time.Hour}}
	all := append(Timers{
		{Site: "beat.js:1", Lasts: time.Second},
		{Site: "hold.js:4", Lasts: 30 * time.Second},
		{Site: "payout.js:2", Lasts: time.Hour},
		{Site: "relay.js:9", Lasts: 5 * time.Second},
		{Site: "the scheduled job weigh", Lasts: 15 * time.Second},
	}, nightly...)
	if got := all.MayPoll([]string{"hold.js:4"}); !slices.Equal(got, []string{"relay.js:9"}) {
		t.Errorf("these may poll: %q", got)
	}
	if got := nightly.FireWithin(); got != longestMet {
		t.Errorf("a trial meets a nightly job within %v", got)
	}
}
