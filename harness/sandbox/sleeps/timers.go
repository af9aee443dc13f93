package sleeps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// Timer is a timer or a sleep of the project's own code, or a job of a scheduler that the preloads know.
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
		} else if len(open[timer]) > 0 && e.word != hurried {
			open[timer] = open[timer][1:]
		}
	}
	runs := func(e entry) bool { return e.word == "every" || now.Sub(e.At) < e.Lasts+mostLate }
	maps.DeleteFunc(open, func(_ Timer, set []entry) bool { return !slices.ContainsFunc(set, runs) })
	return slices.SortedFunc(maps.Keys(open), func(a, b Timer) int {
		return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Lasts, b.Lasts))
	})
}

// hurried is the word with which a preload confirms that it has fired a timer.
const hurried = "hurried"

// Fire lets each timer of some sites fire once, in all processes. It returns the sites at which none has done so in time.
func (p *Preloads) Fire(ctx context.Context, sites []string) (unfired []string) {
	const within = 3 * time.Second
	if p == nil || len(sites) == 0 {
		return sites
	}
	mark := p.Mark()
	if p.order(sites) != nil {
		return sites
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	unfired = slices.Clone(sites)
	_ = process.Poll(ctx, nil, func() bool { // unfired says how it has ended
		for _, e := range p.entries(mark) {
			unfired = slices.DeleteFunc(unfired, func(site string) bool {
				return site == e.Site && slices.Contains([]string{hurried, "fire", "end", "clear"}, e.word)
			})
		}
		return len(unfired) == 0
	})
	return unfired
}

// order adds a line to fireFile.
func (p *Preloads) order(words []string) error {
	file, err := os.OpenFile(p.path(fireFile), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(file, strings.Join(words, "\t"))
	return errors.Join(err, file.Close())
}
