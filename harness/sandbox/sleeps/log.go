package sleeps

import (
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Event is the beginning or the end of a sleep. One that is cancelled has no end.
type Event struct {
	Ends  bool
	At    time.Time
	Lasts time.Duration // at the real speed
	Site  string        // its line, and those of its callers
}

// Log is a part of the events of all processes, in their order.
type Log []Event

// Mark is a place in the log.
type Mark int64

// Mark returns the end of the log.
func (p *Preloads) Mark() Mark {
	if p == nil {
		return 0
	}
	info, err := os.Stat(p.path(logFile))
	if err != nil {
		return 0
	}
	return Mark(info.Size())
}

// Since returns the events after a mark. Without a readable log there are none, so nothing is shortened.
func (p *Preloads) Since(m Mark) Log { return p.read(m, "begin", "end") }

// Pending returns the sleeps, and the timers with a callback, that began after a mark at a site where none has ended.
// That leaves out a loop, which begins one when the last has ended.
func (p *Preloads) Pending(m Mark) Log {
	all := slices.Concat(p.Since(m), p.read(m, "set", "fire"))
	ended := map[string]bool{}
	for _, e := range all {
		ended[e.Site] = ended[e.Site] || e.Ends
	}
	return slices.DeleteFunc(all, func(e Event) bool { return ended[e.Site] })
}

// read returns the events after a mark that the preloads name with one of two words.
func (p *Preloads) read(m Mark, begins, ends string) (log Log) {
	for _, e := range p.entries(m) {
		e.Ends = e.word == ends
		if e.Ends || e.word == begins {
			log = append(log, e.Event)
		}
	}
	return log
}

// entry is a line of the log.
type entry struct {
	Event
	word string // such as set, fire or clear
}

func (p *Preloads) entries(m Mark) (all []entry) {
	const most = 4 << 20
	if p == nil {
		return nil
	}
	file, err := os.Open(p.path(logFile))
	if err != nil {
		return nil
	}
	defer file.Close()
	text, _ := io.ReadAll(io.NewSectionReader(file, int64(m), most))
	for line := range strings.Lines(string(text)) {
		line, complete := strings.CutSuffix(line, "\n")
		fields := strings.Split(line, "\t")
		if !complete || len(fields) != 4 {
			continue
		}
		at, _ := strconv.ParseInt(fields[1], 10, 64)
		ms, _ := strconv.ParseInt(fields[2], 10, 64) // 0 for an endless one
		all = append(all, entry{Event{At: time.UnixMilli(at), Lasts: time.Duration(ms) * time.Millisecond, Site: fields[3]}, fields[0]})
	}
	return all
}

// Rests reports whether each sleep of a site has ended. That of a polling loop begins again, and a time-out is
// cancelled or still runs.
func (l Log) Rests(site string) bool {
	open := 0
	for _, e := range l.At(site) {
		if !e.Ends {
			open++
		} else if open > 0 { // otherwise it began before the mark
			open--
		}
	}
	return open == 0
}

// Sites lists each site of the events once.
func (l Log) Sites() (sites []string) {
	for _, e := range l {
		sites = append(sites, e.Site)
	}
	return slices.Compact(slices.Sorted(slices.Values(sites)))
}

// At returns the events of one site.
func (l Log) At(site string) Log {
	return slices.DeleteFunc(slices.Clone(l), func(e Event) bool { return e.Site != site })
}

// Plain takes the log of one operation, and returns the ends of the sleeps that ran once, from their beginning to their
// end. It returns none if two of them overlap: one may be a time-out, or the lifetime of a lock.
func (l Log) Plain() (plain Log) {
	sleeping := false
	for _, e := range l {
		own := l.At(e.Site)
		switch {
		case len(own) != 2 || own[0].Ends || !own[1].Ends:
			continue
		case e.Ends:
			plain = append(plain, e)
		case sleeping:
			return nil
		}
		sleeping = !e.Ends
	}
	return plain
}
