package sleeps

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Timer is a timer or a sleep of the project's own code.
type Timer struct {
	Site  string
	Lasts time.Duration
}

// Timers has each one once. One site may set several lengths.
type Timers []Timer

// Running returns those that will still fire after some time. A process that was killed has logged no end, so a timer
// that is long overdue does not count.
func (p *Preloads) Running(now time.Time) Timers {
	const mostLate = 5 * time.Second
	open := map[Timer][]entry{}
	for _, e := range p.entries(0) {
		timer := Timer{e.Site, e.Lasts}
		if slices.Contains([]string{"begin", "set", "every"}, e.word) {
			open[timer] = append(open[timer], e)
		} else if len(open[timer]) > 0 {
			open[timer] = open[timer][1:]
		}
	}
	runs := func(e entry) bool { return e.word == "every" || now.Sub(e.At) < e.Lasts+mostLate }
	maps.DeleteFunc(open, func(_ Timer, set []entry) bool { return !slices.ContainsFunc(set, runs) })
	return slices.SortedFunc(maps.Keys(open), func(a, b Timer) int {
		return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Lasts, b.Lasts))
	})
}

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
