// Package timers sends one operation of each route to two testbeds, and lets real time pass on both. One has a single
// process of each kind. The other has the usual ones, whose ticks meet. Package timer judges the facts.
package timers

import (
	"slices"
	"strings"
	"unicode"

	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/timer"
)

// Route is one whose rows are to be watched.
type Route struct {
	// KnowsTimers says that the preloads can fire each timer of the service. With a library for cron jobs, real time must pass.
	KnowsTimers bool

	pool    *pool.Pool
	traffic pool.Traffic
	facts   effect.Facts // of its check
	model   *effect.Model

	result Result
	hosted bool          // a pair has begun with its data
	done   chan struct{} // is closed when a Watch has its final result
}

// Result is what a route has got from the wait.
type Result struct {
	Facts *timer.Facts // nil until its rows were watched
	Used  string       // a table of its work that a timer has named; "" for none
	Err   error

	Ticked       bool     // a timer has used a store or another service
	ClockReaders []string // see sleeps.Preloads
}

// NewRoute needs the Work of a calibration. Its testbeds open beside those of a pool.
func NewRoute(p *pool.Pool, traffic pool.Traffic) *Route {
	facts := traffic.Known.Work.Facts
	traffic.Known.Waits.Sleeps = nil // its finding is not repeated
	return &Route{pool: p, traffic: traffic, facts: facts, model: effect.Classify(facts), done: make(chan struct{})}
}

// tableIn returns a table that the route changes, and that one of some steps names; "" for none.
func (r *Route) tableIn(steps []string) string {
	words := func(text string) []string {
		return strings.FieldsFunc(strings.ToLower(text), func(c rune) bool { return c != '_' && !unicode.IsLetter(c) })
	}
	named := words(strings.Join(steps, " "))
	for _, c := range r.workIn(r.freshControls()...) {
		name := c.Table[strings.LastIndex(c.Table, ".")+1:]
		if c.Store.HoldsKeys() {
			name = c.Row
		}
		if own := words(name); !c.Leaves() && len(own) > 0 && slices.Contains(named, own[0]) {
			return c.TableName()
		}
	}
	return ""
}

func (r *Route) freshControls() []effect.Window {
	return slices.DeleteFunc(slices.Clone(r.facts.Controls), func(w effect.Window) bool { return w.Kind != effect.Fresh })
}

func (r *Route) workIn(windows ...effect.Window) (work []effect.Change) {
	for _, w := range windows {
		for _, c := range w.Changes {
			if len(r.model.Work(effect.Window{Kind: w.Kind, End: w.End, Changes: []effect.Change{c}})) > 0 {
				work = append(work, c)
			}
		}
	}
	return work
}

// isExecutedIn reports whether a window has work in each table in which the check has seen some.
func (r *Route) isExecutedIn(w effect.Window) bool {
	work := r.model.Work(w)
	return !slices.ContainsFunc(r.model.UsualWork(), func(usual effect.Place) bool {
		return !slices.ContainsFunc(work, func(p effect.Place) bool { return p.Table == usual.Table })
	})
}

// wouldOverwrite reports whether each execution in the check has changed a row of some other work.
func (r *Route) wouldOverwrite(work []effect.Change) bool {
	return !slices.ContainsFunc(r.freshControls(), func(w effect.Window) bool { return !overwrites(r.workIn(w), work) })
}

// overwrites reports whether later changes update or delete a row of earlier ones. A timer may no longer take it then.
func overwrites(later, earlier []effect.Change) bool {
	return slices.ContainsFunc(later, func(c effect.Change) bool {
		return c.Old != nil && slices.ContainsFunc(earlier, func(d effect.Change) bool { return d.Table == c.Table && d.Row == c.Row })
	})
}
