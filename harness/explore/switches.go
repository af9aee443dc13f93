package explore

import (
	"github.com/idemstorm/idemstorm/harness/schedule"
)

// switchWalk plays a schedule that is given by its switches. Between them, the thread that runs goes on while it can.
// Steps that no switch names may come in any order, or not at all.
type switchWalk struct {
	opts     Options
	switches []schedule.Switch
	made     int // switches so far
	names    *namer
	running  int // thread
	begun    []bool
	steps    []namedStep
	forks    []fork // after the last switch
	parallel bool   // a request had several steps held that others can notice
}

// fork is a switch that a walk could have made.
type fork struct {
	schedule.Switch
	after    int // index of its step; -1 if the walk did not take that step there
	preempts bool
}

func newSwitchWalk(o Options, switches []schedule.Switch) *switchWalk {
	return &switchWalk{opts: o, switches: switches, names: newNamer(), begun: make([]bool, len(o.Classes))}
}

// pending is the next switch, or nil.
func (w *switchWalk) pending() *schedule.Switch {
	if w.made == len(w.switches) {
		return nil
	}
	return &w.switches[w.made]
}

func (w *switchWalk) choose(n int, m Moment, _ effect) (int, bool, error) {
	var last namedStep
	if n > 0 {
		last = w.steps[n-1]
	}
	next := w.pending()
	if next != nil && next.After == last.name && len(heldBy(m, next.To)) > 0 {
		w.running = next.To
		w.made++
	}
	own := heldBy(m, w.running)
	goesOn := n > 0 && len(own) > 0
	if len(own) == 0 {
		w.running = thread(m.Held[0])
		own = heldBy(m, w.running)
	}
	if next == nil && (!goesOn || !w.opts.Reduce || !last.Footprint.Local()) {
		w.addForks(m, fork{schedule.Switch{After: last.name}, n - 1, goesOn})
	}
	step := own[0]
	w.begun = after(w.begun, step.Actor)
	if !step.Footprint.Local() {
		for _, other := range own[1:] {
			w.parallel = true
			switch name, next := w.names.name(other), w.pending(); {
			case next == nil:
				w.addForks(m, fork{schedule.Switch{After: name, Overtakes: true}, -1, true})
			case next.Overtakes && next.After == name:
				step = other
			}
		}
	}
	w.steps = append(w.steps, w.names.take(step))
	return m.find(step.Same), true, nil
}

// addForks notes a switch to each other thread that could go on.
func (w *switchWalk) addForks(m Moment, f fork) {
	for _, step := range m.Held {
		if f.To = thread(step); f.To != w.running && w.opts.canonical(step, m.Held, w.begun) {
			w.forks = schedule.AddNew(w.forks, f)
		}
	}
}
