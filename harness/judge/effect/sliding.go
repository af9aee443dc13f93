package effect

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// A request may set a deadline to now plus a constant, as at a token. If the old one was set before the testbed began,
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
func (st *timestamps) rewrites(f Facts) map[origin][]rewrite {
	all, from := map[origin][]rewrite{}, f.Started
	for _, w := range f.Controls {
		for _, c := range w.Changes {
			if w.Kind != Fresh || c.Old == nil || c.New == nil {
				continue
			}
			for _, u := range delta.Of(c.Old, c.New) {
				o := origin{st.names.place(c.Store, st.names.table(c), u.Path), c.Row, u.Old}
				all[o] = append(all[o], rewrite{u.New, newClock(from, w.End)})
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
func (st *timestamps) learnSliding(f Facts) {
	for o, list := range st.rewrites(f) {
		first, was := list[0], delta.Parse(o.was)
		unit := first.during.unit(was)
		if unit == 0 || float(was.N)*unit < first.during.to {
			continue
		}
		strays := func(r rewrite) bool {
			return !clock{first.during.from, r.during.to}.explains(delta.Parse(first.is), delta.Parse(r.is))
		}
		if !slices.ContainsFunc(list, strays) && differ(list) {
			st.sliding[o.Place] = o.was
		}
	}
}
