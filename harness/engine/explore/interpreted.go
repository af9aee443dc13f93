package explore

import (
	"context"
	"fmt"
	"maps"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// This file holds the steps that an interpreter describes; see step.Interpreted. A stage has at most one such store.
// Their identity is Step.Native, so that the rules for steps which describe themselves pass them by.

// interpreterOf returns the interpreter, and makes it at the first call. prepared is false for a store that has started
// after the stage.
func (s *Stage) interpreterOf(ctx context.Context, of step.Interpreted, prepared bool) step.Interpreter {
	s.interpreting.Do(func() {
		if p, ok := of.(store.Preparer); ok && !prepared {
			_ = p.Prepare(ctx) // then each step may touch anything
		}
		i := of.Interpret(step.Explorer{Learn: s.learn, Revise: s.revise, SharedPart: s.sharedPart, Params: s.opts.Params})
		s.interpreter.Store(&i)
	})
	return *s.interpreter.Load()
}

// DropConnection closes the connection to a database that has stopped. The next query opens a new one.
func (s *Stage) DropConnection(ctx context.Context) {
	if i := s.interpreter.Load(); i != nil {
		(*i).Disconnect(ctx)
	}
}

// RacingTriggers names the deferred triggers whose result may differ from all schedules if two transactions commit at
// the same time.
func (s *Stage) RacingTriggers() []string {
	if i := s.interpreter.Load(); i != nil {
		return (*i).RacingTriggers()
	}
	return nil
}

// readTables reads the catalog again if earlier requests have named tables that it did not have. They may have been
// created meanwhile.
func (s *Stage) readTables(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.seen.All || s.reread {
		return nil
	}
	if i := s.interpreter.Load(); i != nil {
		if err := (*i).Reload(ctx); err != nil {
			return err
		}
	}
	s.seen, s.opaque, s.reread = schedule.Footprint{}, nil, true
	maps.DeleteFunc(s.touches, func(_ string, f schedule.Footprint) bool { return f.All })
	return nil
}

func (g *stepGate) decideInterpreted(ctx context.Context, s *step.Step) wire.Action {
	i := g.stage.interpreterOf(ctx, s.Interpreted, false)
	through, action := g.admit(ctx, s, func() sighting {
		seen := i.Sight(s)
		return sighting{
			raw: s.Native, conn: connection{g.number, s.Conn}, form: seen.Form, text: seen.Text, neutral: seen.Neutral,
			begins: seen.Begins, inTx: seen.Began, snapshot: seen.Snapshot, writes: seen.Writes,
		}
	})
	if through == nil {
		i.Learn(s)
		return action
	}
	if s.Wait.Limits {
		g.stage.noteTimeout(s.SQL)
	}
	if r := g.stage.current.Load(); r != nil {
		return r.await(ctx, r.holdInterpreted(through, s))
	}
	if i.Learn(s); g.stage.slow.Load() {
		form := "" // it does not count for the shape
		if seen := i.Sight(s); seen.Works {
			form = seen.Form
		}
		g.stage.delay(ctx, form)
	}
	return wire.Action{}
}

func (g *stepGate) endInterpreted(s *step.Step, o step.Outcome) {
	ofJob := g.stage.jobs.left(s.Native, func() step.Ending { return s.Interpreted.Ending(s, o) })
	if r := g.stage.current.Load(); r != nil {
		if resume := r.interpretedEnded(connection{g.number, s.Conn}, s, o); resume != nil {
			<-resume
		}
	} else if g.stage.slow.Load() && !s.Interpreted.Ending(s, o).Routine {
		g.noteEnd(ofJob)
	}
}

// follow lets the interpreter work on a connection, if there is one yet. The caller holds mu.
func (r *scheduleRun) follow(w connection, work func(step.Session)) {
	s, i := r.session(w), r.stage.interpreter.Load()
	if i == nil {
		return
	}
	if s.followed == nil {
		s.followed = (*i).Follow()
	}
	work(s.followed)
	state := s.followed.State()
	s.inTx, s.wrote, s.listens = state.InTransaction, state.Wrote, state.Listens
}

// holdInterpreted adds a step to those that its actor has held, or returns nil for one that passes unheld.
func (r *scheduleRun) holdInterpreted(g *gate, s *step.Step) *heldStep {
	r.mu.Lock()
	defer r.mu.Unlock()
	w := connection{g.number, s.Conn}
	var d *step.Described
	r.follow(w, func(followed step.Session) { d = followed.Describe(s, g.snapshot) })
	if d == nil || r.open || g.unheld || r.isStray(g, d.Step) {
		return nil
	}
	if d.Caveat != "" {
		r.note(d.Caveat)
	}
	return r.hold(g, &heldStep{
		step: d.Step, described: d, raw: s.Native, conn: w, backend: backend{s.Wait.Locks, s.Wait.Session}, asks: d.Asks,
	})
}

// interpretedEnded records how a step ended. If resume is not nil, the end of the answer must be kept back until it is
// closed.
func (r *scheduleRun) interpretedEnded(w connection, s *step.Step, o step.Outcome) (resume <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := r.steps[s.Native]
	if h == nil {
		r.follow(w, func(followed step.Session) { followed.Ended(s, o, nil) })
		r.passed(s.Native)
		r.wroteOpenly = r.wroteOpenly || r.open && o.Wrote
		return nil
	}
	var result step.Result
	r.follow(w, func(followed step.Session) { result = followed.Ended(s, o, h.described) })
	if result.Notifies {
		r.resumeListenerWaits()
	}
	if result.Frees {
		r.blocked = nil
	}
	r.noteReply(h, fmt.Sprint(o.Tags, o.Rows, o.Code))
	ended := schedule.Ended{End: o.End.String(), Tags: o.Tags, Rows: o.Rows, Code: o.Code, InFunction: result.InFunction}
	return r.end(h, withValues(ended, s.SQL, o.Row, result.Bound), o.Row)
}
