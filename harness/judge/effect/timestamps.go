package effect

import (
	"math"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// timestamps tells a time that follows the clock, such as updated_at, from a time that a request moves, such as the end
// of a subscription.
type timestamps struct {
	declared Declared
	names    *naming

	advanced   map[Place]bool   // a request moves it further than the clock explains
	smallSteps map[Place]bool   // although each step could be that of the clock
	timed      map[Place]bool   // the controls write a time there
	touched    map[Place]bool   // an execution replaces an earlier time with its own
	retouched  map[Place]bool   // a repetition does that
	sliding    map[Place]string // the first value of a deadline that follows the clock
}

func learnTimestamps(f Facts, names *naming) *timestamps {
	st := &timestamps{
		declared: f.Declared, names: names,
		advanced: map[Place]bool{}, smallSteps: map[Place]bool{}, timed: map[Place]bool{},
		touched: map[Place]bool{}, retouched: map[Place]bool{}, sliding: map[Place]string{},
	}
	st.learnSmallSteps(f)
	st.learnTouches(f)
	st.learnSliding(f)
	return st
}

// learnAdvanced finds the numbers and times that each fresh control moves further than the clock explains.
func (st *timestamps) learnAdvanced(fresh []*measured) {
	for _, a := range aspectsOf(fresh...) {
		if a.quantity.isSum() && talliesOf(fresh, a).all((*tally).updated) {
			st.advanced[a.Place] = true
		}
	}
}

// learnTouches finds the places at which an execution replaces an earlier time in an old row with its own, as at
// updated_at. The first time in such a row is no change of state. At paid_at it is one. It also finds the places at
// which a repetition does that, as at last_seen_at.
func (st *timestamps) learnTouches(f Facts) {
	for _, w := range f.Controls {
		now, created := newClock(f.Started, w.End), map[[2]string]bool{}
		for _, c := range w.Changes {
			row := [2]string{c.Table, c.Row}
			if created[row] = created[row] || c.Old == nil; created[row] || w.Mixed || !w.Kind.showsExecutions() && w.Kind != Repetition {
				continue
			}
			touched := st.touched
			if w.Kind == Repetition {
				touched = st.retouched
			}
			for _, u := range delta.Of(c.Old, c.New) {
				if was := delta.Parse(u.Old); was.N != nil && now.says(delta.Parse(u.New)) {
					touched[st.names.place(c.Store, st.names.table(c), u.Path)] = true
				}
			}
		}
	}
}

// isTimestamp reports whether executions write a time to a place that only follows the clock, as updated_at does.
func (st *timestamps) isTimestamp(p Place) bool {
	return (st.touched[p] || st.timed[p]) && !st.advanced[p]
}

// reading is a time that a single request has written, with the span of its window. All are in seconds.
type reading struct{ value, from, to float64 }

// learnSmallSteps finds the times that follow their old values by steps so small that each could be the clock's.
func (st *timestamps) learnSmallSteps(f Facts) {
	type cellOf struct {
		Place
		row string
	}
	readings, from := map[cellOf][]reading{}, f.Started
	for _, w := range f.Controls {
		now, last := newClock(f.Started, w.End), map[cellOf]float64{}
		for _, c := range w.Changes {
			if w.Kind != Fresh && w.Kind != Repetition {
				break
			}
			for _, u := range delta.Of(c.Old, c.New) {
				if s := delta.Parse(u.New); now.unit(s) != 0 {
					last[cellOf{st.names.place(c.Store, st.names.table(c), u.Path), c.Row}] = float(s.N) * now.unit(s)
				}
			}
		}
		for at, value := range last {
			readings[at] = append(readings[at], reading{value, seconds(from), seconds(w.End)})
		}
		from = w.End
	}
	for at, list := range readings {
		if st.timed[at.Place] = true; followsItself(list) {
			st.advanced[at.Place], st.smallSteps[at.Place] = true, true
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
func (st *timestamps) shiftError(p Place) float64 {
	if st.smallSteps[p] || slices.Contains(st.declared.Once, p.String()) {
		return 1e-5 / day
	}
	return 1.0 / day
}
