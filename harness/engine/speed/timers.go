package speed

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
)

// Timers are the running timers of the project's own code, sorted by site and length.
type Timers []sleeps.Timer

// longestMet is the longest timer whose ticks the trials of a test are likely to meet.
const longestMet = time.Minute

// FireWithin is the length of the longest such timer; 0 for none. A scheduled job follows the clock, so a trial may
// meet even a rare one.
func (t Timers) FireWithin() (longest time.Duration) {
	for _, timer := range t {
		if timer.Lasts <= longestMet || timer.IsScheduled() {
			longest = max(longest, min(timer.Lasts, longestMet))
		}
	}
	return longest
}

// LongerThan returns the sites of the timers that outlast a time, and the length of the longest.
func (t Timers) LongerThan(d time.Duration) (sites []string, longest time.Duration) {
	for _, timer := range t {
		if timer.Lasts > d {
			sites, longest = append(sites, timer.Site), max(longest, timer.Lasts)
		}
	}
	return slices.Compact(sites), longest
}

// MayPoll returns the sites of the timers by which a worker may look for work, and whose ticks no trial waits for.
// ofRequests are the sites of those that requests have set.
func (t Timers) MayPoll(ofRequests []string) (sites []string) {
	for _, timer := range t {
		if timer.Lasts > wait.Tick && timer.Lasts <= longestMet && !timer.IsScheduled() && !slices.Contains(ofRequests, timer.Site) {
			sites = append(sites, timer.Site)
		}
	}
	return slices.Compact(sites)
}
