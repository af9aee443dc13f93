package effect

import (
	"math"
	"slices"
)

// A request may set a deadline to now plus a constant, as at a session. If the old one was set before the testbed began,
// as in recorded or copied data, the first step is longer than the clock explains. Controls from the same data show it.

// origin is a value from which controls have begun.
type origin struct {
	Place
	row, was string
}

// rewrite is what one control has put there, during a span of time.
type rewrite struct {
	is     string
	during clock
}

// rewrites lists the updates of the fresh controls.
func (m *Model) rewrites() map[origin][]rewrite {
	all, from := map[origin][]rewrite{}, m.facts.Started
	for _, w := range m.facts.Controls {
		for _, c := range w.Changes {
			if w.Kind != Fresh || c.Old == nil || c.New == nil {
				continue
			}
			for at, u := range updates(flatten(c.Old), flatten(c.New)) {
				o := origin{m.place(c.Store, m.table(c), at), c.Row, u.was}
				all[o] = append(all[o], rewrite{u.is, newClock(from, w.End)})
			}
		}
		from = w.End
	}
	return all
}

func differ(list []rewrite) bool {
	return slices.ContainsFunc(list, func(r rewrite) bool { return r.is != list[0].is })
}

// learnSliding finds the running deadlines whose new values follow the clock, and not the old one.
func (m *Model) learnSliding() {
	m.sliding = map[Place]string{}
	for o, list := range m.rewrites() {
		first, was := list[0], parse(o.was)
		unit := first.during.unit(was)
		if unit == 0 || float(was.n)*unit < first.during.to {
			continue
		}
		strays := func(r rewrite) bool {
			return !clock{first.during.from, r.during.to}.explains(parse(first.is), parse(r.is))
		}
		if !slices.ContainsFunc(list, strays) && (differ(list) || countFromNow(list, was, unit)) {
			m.sliding[o.Place] = o.was
		}
	}
}

// countFromNow serves a deadline in whole seconds, which quick controls all set alike. It reports whether that lies a
// round time after each of them, and no round time after the old one.
func countFromNow(list []rewrite, was scalar, unit float64) bool {
	const minute, round = 60, 5 * 60
	is := math.Round(float(parse(list[0].is).n) * unit)
	isOdd := func(r rewrite) bool { return math.Mod(is-r.during.from, round) > r.during.to-r.during.from }
	step := is - math.Round(float(was.n)*unit)
	return len(list) >= leastFresh && step > 0 && math.Mod(step, minute) != 0 && !slices.ContainsFunc(list, isOdd)
}

// learnRestamped finds the texts that are signed anew beside a deadline which each attempt renews. They have the time in
// whole seconds, so a prompt repetition leaves them as they are.
func (m *Model) learnRestamped() {
	renewed := map[[2]string]bool{}
	_, repetitions := m.facts.singleRequests()
	for _, w := range repetitions {
		for _, c := range w.Changes {
			for at := range updates(flatten(c.Old), flatten(c.New)) {
				if p := m.place(c.Store, m.table(c), at); m.sliding[p] != "" {
					renewed[[2]string{p.Table, c.Row}] = true
				}
			}
		}
	}
	for o, list := range m.rewrites() {
		hasOtherForm := slices.ContainsFunc(list, func(r rewrite) bool {
			return len(r.is) != len(o.was) || parse(r.is).n != nil || !areGenerated([]update{{o.was, r.is}})
		})
		if renewed[[2]string{o.Table, o.row}] && !hasOtherForm && !m.isTold(o.Place) && !m.isHeldElsewhere(o.Place) {
			m.overwrites[overwrite{Place: o.Place}] = byOverwrite
		}
	}
}
