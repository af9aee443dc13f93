package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// This file is about calls from one process of the service to another. While the callee works on a call, its steps
// belong to the actor that has called.

// openCall is a call that a process has not answered yet.
type openCall struct {
	step  *step.Step
	actor int        // or Shared, or Unowned
	by    *ownership // says whether a request or a job has called; nil while jobs are not told apart
}

// enterCallee lends the processes that serve a call to its actor. through is the gate of the call; nil for none. In a
// schedule, the call ends here as a step, so that the steps of the callee can follow. A call with a fault ends with
// its answer, and the callee's steps pass.
func (g *stepGate) enterCallee(through *gate, s *step.Step, action wire.Action) {
	call, j := openCall{step: s, actor: Unowned}, &g.stage.jobs
	follows := through != nil && action == wire.Action{}
	if follows {
		call.actor = through.owner()
	}
	g.stage.sharing.Store(true) // several actors may be inside the callee at once
	j.locked(func() {
		call.by = j.underWay[s].owner
		j.changeCalls(s.Callee, func(calls []openCall) []openCall { return append(calls, call) })
	})
	if follows {
		g.endInSchedule(s, step.Outcome{End: wire.Answered, Wrote: s.Writes})
	}
}

// leaveCallee notes that a call has ended.
func (j *jobs) leaveCallee(s *step.Step) {
	j.locked(func() {
		j.changeCalls(s.Callee, func(calls []openCall) []openCall {
			return slices.DeleteFunc(calls, func(c openCall) bool { return c.step == s })
		})
	})
}

// changeCalls changes the open calls of the processes of a kind, and their owner with them. The caller holds mu.
func (j *jobs) changeCalls(kind string, change func([]openCall) []openCall) {
	for _, p := range j.processes {
		if p.kind != kind {
			continue
		}
		p.calls = change(p.calls)
		p.called.Store(true)
		switch {
		case len(p.calls) == 0:
			p.SetOwner(Unowned)
		case slices.ContainsFunc(p.calls, func(c openCall) bool { return c.actor != p.calls[0].actor }):
			p.SetOwner(Shared)
		default:
			p.SetOwner(p.calls[0].actor)
		}
	}
}

// caller says who has made the latest open call to a process; nil if it has none. The caller holds jobs.mu.
func (p *Process) caller() *ownership {
	if len(p.calls) == 0 {
		return nil
	}
	return p.calls[len(p.calls)-1].by
}
