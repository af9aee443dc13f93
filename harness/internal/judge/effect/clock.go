package effect

import (
	"math"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

const day = 24 * 60 * 60 // seconds

// clock is the time from the start of a testbed to the end of a window, in seconds since 1970.
type clock struct{ from, to float64 }

func newClock(from, to time.Time) clock {
	return clock{float64(from.Unix() - 1), float64(to.Unix() + 2)} // stores round times to seconds
}

func seconds(t time.Time) float64 { return float64(t.UnixMicro()) / 1e6 }

// unit is how many seconds 1 stands for, if a value can be a time; otherwise 0. A number can if it counts seconds, or
// their thousandths and so on, from 1970 to between now and a deadline in a good year.
func (c clock) unit(s scalar) float64 {
	switch {
	case s.Time:
		return day
	case s.N == nil:
		return 0
	}
	n := float(s.N)
	for _, unit := range []float64{1, 1e-3, 1e-6, 1e-9} {
		if n*unit >= c.from && n*unit <= c.to+400*day {
			return unit
		}
	}
	return 0
}

// says reports whether a value is a time within the span.
func (c clock) says(s scalar) bool {
	unit := c.unit(s)
	return unit != 0 && float(s.N)*unit >= c.from && float(s.N)*unit <= c.to
}

// explains reports whether a value can have followed the clock: it says now, or it has moved on by no more than the
// time that has passed.
func (c clock) explains(was, is scalar) bool {
	unit := c.unit(is)
	if unit == 0 {
		return false
	}
	if c.says(is) {
		return true
	}
	if was.N == nil || was.N.Sign() == 0 && !is.Time { // a deadline was set
		return true
	}
	const overtaken = 1 // seconds by which a transaction that began earlier may set it back
	by := (float(is.N) - float(was.N)) * unit
	return by >= -overtaken && by <= c.to-c.from
}

// overtakes reports whether a time can have been set back by an attempt that read the clock earlier, and wrote later.
func (c clock) overtakes(was, is scalar) bool {
	unit := c.unit(is)
	back := (float(was.N) - float(is.N)) * unit
	return back > 0 && back <= c.to-c.from
}

// renews reports whether a deadline that had passed got a new one.
func (c clock) renews(was, is scalar) bool {
	unit := c.unit(is)
	return unit != 0 && float(was.N)*unit <= c.to && float(is.N)*unit >= c.from
}

// learnTouches finds the places at which an execution replaces an earlier time in an old row with its own, as at
// updated_at. The first time in such a row is no change of state. At paid_at it is one. It also finds the places at
// which a repetition does that, as at last_seen_at.
func (m *Model) learnTouches() {
	for _, w := range m.facts.Controls {
		now, created := newClock(m.facts.Started, w.End), map[[2]string]bool{}
		for _, c := range w.Changes {
			row := [2]string{c.Table, c.Row}
			if created[row] = created[row] || c.Old == nil; created[row] || w.Mixed || !w.Kind.showsExecutions() && w.Kind != Repetition {
				continue
			}
			touched := m.touched
			if w.Kind == Repetition {
				touched = m.retouched
			}
			for _, u := range delta.Of(c.Old, c.New) {
				if was := delta.Parse(u.Old); was.N != nil && now.says(delta.Parse(u.New)) {
					touched[m.place(c.Store, m.table(c), u.Path)] = true
				}
			}
		}
	}
}

// cannotBeLost reports whether duplicates write a time to a place too, while they leave out other changes of an execution.
// If that time is all that a request writes, it is the work.
func (m *Model) cannotBeLost(p Place) bool {
	isOtherWork := func(a aspect) bool {
		return !m.retouched[a.Place] && !m.exempt(a) && !slices.Contains(m.repeated, a.String()) &&
			talliesOf(m.fresh, a).all((*tally).nonzero)
	}
	return m.retouched[p] && !m.advanced[p] && !slices.Contains(m.facts.Declared.Once, p.String()) && slices.ContainsFunc(m.usual, isOtherWork)
}

// isTimestamp reports whether executions write a time to a place that only follows the clock, as updated_at does.
func (m *Model) isTimestamp(p Place) bool { return (m.touched[p] || m.timed[p]) && !m.advanced[p] }

// reading is a time that a single request has written, with the span of its window. All are in seconds.
type reading struct{ value, from, to float64 }

// learnSmallSteps finds the times that follow their old values by steps so small that each could be the clock's.
func (m *Model) learnSmallSteps() {
	type cellOf struct {
		Place
		row string
	}
	readings, from := map[cellOf][]reading{}, m.facts.Started
	for _, w := range m.facts.Controls {
		now, last := newClock(m.facts.Started, w.End), map[cellOf]float64{}
		for _, c := range w.Changes {
			if w.Kind != Fresh && w.Kind != Repetition {
				break
			}
			for _, u := range delta.Of(c.Old, c.New) {
				if s := delta.Parse(u.New); now.unit(s) != 0 {
					last[cellOf{m.place(c.Store, m.table(c), u.Path), c.Row}] = float(s.N) * now.unit(s)
				}
			}
		}
		for at, value := range last {
			readings[at] = append(readings[at], reading{value, seconds(from), seconds(w.End)})
		}
		from = w.End
	}
	for at, list := range readings {
		if m.timed[at.Place] = true; followsItself(list) {
			m.advanced[at.Place], m.smallSteps[at.Place] = true, true
		}
	}
}

// followsItself reports whether times differ by equal steps, and no constant makes them the times of their windows.
func followsItself(list []reading) bool {
	const (
		least     = 3
		precision = 0.002 // times are read to the millisecond
		lag       = 0.05  // of a clock that the service caches
	)
	if len(list) < least {
		return false
	}
	step := list[1].value - list[0].value
	low, high := math.Inf(-1), math.Inf(1)
	for i, r := range list {
		if i > 0 && math.Abs(r.value-list[i-1].value-step) > precision {
			return false
		}
		low, high = max(low, r.value-r.to), min(high, r.value-r.from)
	}
	rounding := lag
	if !slices.ContainsFunc(list, func(r reading) bool { return math.Abs(r.value-math.Round(r.value)) > precision }) {
		rounding++ // whole seconds
	}
	return low > high+rounding
}

// shiftError is by how many days a move of a time may be off. Stores round times to seconds, but small steps count.
func (m *Model) shiftError(p Place) float64 {
	if m.smallSteps[p] || slices.Contains(m.facts.Declared.Once, p.String()) {
		return 1e-5 / day
	}
	return 1.0 / day
}
