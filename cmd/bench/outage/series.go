package main

import (
	"fmt"
	"io"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// slot is the length of one step of the series that is printed.
const slot = 5 * time.Second

// line is a straight line through the samples of a plateau.
type line struct {
	level  float64 // mean
	minute float64 // growth in a minute, by least squares
}

// isLevel says whether a minute adds no more than a tenth of the level, and spare.
func (l line) isLevel(spare float64) bool { return l.minute <= growth*l.level+spare }

// fitLevelPart fits a line to the time in which a server without leaks is level: requests come at one rate, and the deadline of the first requests of the
// outage has passed.
func (f outcome) fitLevelPart(of func(evidence.Held) int64) line {
	return fitLine(f.between(time.Duration(f.window.FromNS)+deadline+slack, time.Duration(f.window.UntilNS)), of)
}

// between are the samples of [from, until).
func (f outcome) between(from, until time.Duration) (list []sample) {
	for _, s := range f.samples {
		if s.at >= from && s.at < until {
			list = append(list, s)
		}
	}
	return list
}

// fitLine fits a line to samples. With fewer than two samples it is level.
func fitLine(samples []sample, of func(evidence.Held) int64) (l line) {
	n := max(1, float64(len(samples)))
	var at, value float64
	for _, s := range samples {
		at += s.at.Minutes() / n
		value += float64(of(s.Held)) / n
	}
	var both, square float64
	for _, s := range samples {
		away := s.at.Minutes() - at
		both += away * (float64(of(s.Held)) - value)
		square += away * away
	}
	l.level = value
	if square > 0 {
		l.minute = both / square
	}
	return l
}

// extraGoroutines is the number of goroutines beyond one for each open connection. Clients keep their connections, and a late load generator opens more of them;
// only the other goroutines can show a leak.
func extraGoroutines(h evidence.Held) int64 { return h.Goroutines - h.Descriptors }

// perConnection is what net/http keeps for an idle connection: two goroutines' stacks and two buffers, in bytes of resident memory, as measured.
const perConnection = 32 << 10

// extraMemory is the memory beyond that of connections.
func extraMemory(h evidence.Held) int64 { return h.Memory - perConnection*h.Descriptors }

// writeSeries prints the means of each step of the outage, and the lines through the plateau.
func (f outcome) writeSeries(w io.Writer) {
	fmt.Fprintf(w, "  seconds   goroutines  open files, sockets  goroutines beyond  resident MB\n")
	from, until := time.Duration(f.window.FromNS), time.Duration(f.window.UntilNS)
	for at := from; at < until; at += slot {
		end := min(at+slot, until)
		if part := f.between(at, end); len(part) > 0 {
			mean := func(of func(evidence.Held) int64) float64 { return fitLine(part, of).level }
			fmt.Fprintf(w, "  %3.0f–%-3.0f %12.0f %20.0f %18.0f %12.1f\n", (at - from).Seconds(), (end - from).Seconds(),
				mean(func(h evidence.Held) int64 { return h.Goroutines }), mean(func(h evidence.Held) int64 { return h.Descriptors }),
				mean(extraGoroutines), mean(func(h evidence.Held) int64 { return h.Memory })/1e6)
		}
	}
	b, m := f.fitLevelPart(extraGoroutines), f.fitLevelPart(extraMemory)
	fmt.Fprintf(w, "  goroutines  beyond one for each connection: %.0f once the first deadline has passed, %+.0f a minute by least squares; the bound is %+.0f\n",
		b.level, b.minute, growth*b.level+spareGoroutines)
	fmt.Fprintf(w, "  memory      beyond %d KiB for each connection: %.1f MB, %+.1f MB a minute; the bound is %+.1f MB\n", perConnection>>10, m.level/1e6, m.minute/1e6, (growth*m.level+spareBytes)/1e6)
}
