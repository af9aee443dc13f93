package explore

import (
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// lastingFault is a fault that also strikes the retries of a step, until the schedule ends.
type lastingFault struct {
	step   schedule.Step
	action wire.Action
	left   int
}

// strikeRepeats lets a fault last, if it is of that kind.
func (r *scheduleRun) strikeRepeats(step schedule.Step, f Fault) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lasting = lastingFault{step, f.Action, f.repeats}
}

// strikesAgain reports whether a step of the struck actor meets the lasting fault, and with which action.
func (r *scheduleRun) strikesAgain(g *gate, step schedule.Step) (wire.Action, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := &r.lasting
	ofOther := g.owner() != Shared && g.owner() != f.step.Actor
	if f.left == 0 || ofOther || step.Store != f.step.Store || step.SQL != f.step.SQL {
		return wire.Action{}, false
	}
	f.left--
	return f.action, true
}
