package sleeps

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Timer is a timer or a sleep of the project's own code.
type Timer struct {
	Site  string
	Lasts time.Duration
}

// Running lists each timer once that will still fire after some time. One site may set several lengths. A process that
// was killed has logged no end, so a timer that is long overdue does not count.
func (p *Preloads) Running(now time.Time) []Timer {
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
