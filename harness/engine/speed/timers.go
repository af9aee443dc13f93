package speed

import (
	"fmt"
	"time"

	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
)

// Timers are the running timers of the project's own code, sorted by site and length.
type Timers []sleeps.Timer

// longestWatched is the longest timer for which a test waits.
const longestWatched = time.Minute

// FireWithin is the length of the longest timer for which a test waits; 0 for none.
func (t Timers) FireWithin() (longest time.Duration) {
	for _, timer := range t {
		if timer.Lasts <= longestWatched {
			longest = max(longest, timer.Lasts)
		}
	}
	return longest
}

// TooLong names the other timers, as in "the timer of 1h0m0s at jobs.js:7".
func (t Timers) TooLong() (names []string) {
	for i, timer := range t {
		isLongestOfSite := i+1 == len(t) || t[i+1].Site != timer.Site
		if timer.Lasts > longestWatched && isLongestOfSite {
			names = append(names, fmt.Sprintf("the timer of %v at %s", timer.Lasts.Round(time.Second), timer.Site))
		}
	}
	return names
}
