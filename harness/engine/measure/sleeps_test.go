package measure

import (
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/speed"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

var bankSleep = speed.Sleeps{{Site: "pay.js:7", Lasts: 2 * time.Second}}

func TestASleepIsShortenedOnlyIfNothingButTheTimeDiffers(t *testing.T) {
	real := sleepSample{sleeps: bankSleep, took: 2 * time.Second, replayed: true, work: map[effect.Place]int{{Table: "orders"}: 1}}
	for name, change := range map[string]func(*sleepSample){
		"":                      func(*sleepSample) {},
		"nothing waits for it":  func(s *sleepSample) { s.took = real.took },
		"it has become a loop":  func(s *sleepSample) { s.sleeps = nil },
		"the work needs it":     func(s *sleepSample) { s.work = nil },
		"the retry is too soon": func(s *sleepSample) { s.replayed = false },
	} {
		short := real
		short.took = time.Millisecond
		change(&short)
		if got := real.isOnlySlowerThan(short); got != (name == "") {
			t.Errorf("%q: shortened is %t", name, got)
		}
	}
}

func TestOnlyExpiringRowsOfItsOwnKeepASleepLong(t *testing.T) {
	counted := effect.Change{Row: "rate", Old: []byte(`{"value":"1"}`)}
	short := sleepSample{sleeps: bankSleep, expiring: []effect.Change{counted}}
	for added, want := range map[string]bool{"rate": true, "receipt:1": false} {
		real := sleepSample{sleeps: bankSleep, took: 2 * time.Second, expiring: []effect.Change{{Row: added}}}
		if got := real.isOnlySlowerThan(short); got != want {
			t.Errorf("%s: shortened is %t", added, got)
		}
	}
}
