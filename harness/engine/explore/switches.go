package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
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
	arrived  []int          // for each of them, how many steps were taken before it was held
	held     map[string]int // the same for those that are held, by name
	forks    []fork         // after the last switch
	parallel bool           // a request had several steps held that others can notice

	// Instead of switches, a plan may name all steps that others can notice. The walk then notes the switches.
	plan   []string
	missed string // the first step of the plan that did not come
	late   straggler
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
	held := map[string]int{}
	for _, step := range m.Held {
		name := w.names.name(step)
		since, before := w.held[name]
		if held[name] = n; before {
			held[name] = since
		}
	}
	w.held = held
	var last namedStep
	if n > 0 {
		last = w.steps[n-1]
	}
	step, planned := w.planned(m, last)
	switch {
	case planned:
	case len(w.plan) > 0 && m.find(w.isNext) >= 0: // it would only ask again
		w.plan, step = nil, w.bySwitches(n, m, last)
	case len(w.plan) > 0 && w.late.awaited(n):
		return nothing, true, nil
	case len(w.plan) > 0:
		w.missed, w.plan = w.plan[0], nil
		fallthrough
	default:
		step = w.bySwitches(n, m, last)
	}
	w.begun = after(w.begun, step.Actor)
	w.steps = append(w.steps, w.names.take(step))
	w.arrived = append(w.arrived, held[w.steps[n].name])
	return m.find(step.Same), true, nil
}

func (w *switchWalk) isNext(s schedule.Step) bool { return w.names.name(s) == w.plan[0] }

// planned returns the next step of the plan, or one that nobody can notice and that may lead to it.
func (w *switchWalk) planned(m Moment, last namedStep) (step schedule.Step, found bool) {
	if len(w.plan) == 0 {
		return step, false
	}
	at := slices.IndexFunc(m.Held, w.isNext)
	if at < 0 {
		at = slices.IndexFunc(m.Held, func(s schedule.Step) bool { return s.Footprint.Local() })
		return m.Held[max(0, at)], at >= 0
	}
	step, w.plan = m.Held[at], w.plan[1:]
	if thread(step) != w.running {
		for _, earlier := range slices.Backward(w.steps) { // the others are not where a replay has them
			if last = earlier; !earlier.Footprint.Local() {
				break
			}
			last = namedStep{}
		}
		w.running = thread(step)
		w.switches = append(w.switches, schedule.Switch{After: last.name, To: w.running})
	}
	own := slices.DeleteFunc(heldBy(m, w.running), func(s schedule.Step) bool { return s.Footprint.Local() })
	if len(own) > 0 && !own[0].Same(step) {
		w.switches = append(w.switches, schedule.Switch{After: w.names.name(step), To: w.running, Overtakes: true})
	}
	w.made = len(w.switches)
	return step, true
}

func (w *switchWalk) bySwitches(n int, m Moment, last namedStep) schedule.Step {
	next := w.pending()
	for s := next; s != nil && s.After == last.name && len(heldBy(m, s.To)) > 0; s = w.pending() {
		w.running = s.To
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
	return step
}

// addForks notes a switch to each other thread that could go on.
func (w *switchWalk) addForks(m Moment, f fork) {
	for _, step := range m.Held {
		if f.To = thread(step); f.To != w.running && w.opts.canonical(step, m.Held, w.begun) {
			w.forks = schedule.AddNew(w.forks, f)
		}
	}
}
