package explore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Controller is for the harness itself. It makes the gate for one of the process's paths, to any store.
func (p *Process) Controller() step.Controller { return &stepGate{p.gate()} }

type stepGate struct{ gate }

// describe returns a step as schedules show it, and adds it to what requests are known to do.
func (s *Stage) describe(from *step.Step) schedule.Step {
	f, text := from.Footprint, from.Text
	if len(f.Uses) == 0 && !f.All {
		f = step.Touching(string(from.Store), from.Writes)
	}
	if s.learn(f, ""); from.Keyed != "" {
		s.learnKeys(senderForm(from), f)
	}
	if from.Upsert != "" {
		s.mu.Lock()
		s.upserts = schedule.AddNew(s.upserts, from.Upsert)
		s.mu.Unlock()
	}
	if from.Store == schedule.Memory {
		s.memory.Store(true)
	}
	if s.opts.Params {
		text = cmp.Or(from.Full, text)
	}
	return schedule.Step{
		Kind: schedule.Statement, Store: from.Store, SQL: text, Form: cmp.Or(from.Form, from.Text), Counts: from.Counts,
		Footprint: s.sharedPart(f), Writes: from.Writes, InTransaction: from.InTransaction, Role: from.Role, Object: from.Object,
	}
}

// Decide holds a step until the schedule releases it.
func (g *stepGate) Decide(ctx context.Context, s *step.Step) wire.Action {
	through, action := g.decide(ctx, s)
	if s.Callee != "" {
		g.enterCallee(through, s, action)
	}
	return action
}

// decide also returns the gate through which a schedule would get a step that describes itself; nil for none.
func (g *stepGate) decide(ctx context.Context, s *step.Step) (*gate, wire.Action) {
	if g.ignores() {
		return nil, wire.Action{}
	}
	if s.Interpreted != nil {
		return nil, g.decideInterpreted(ctx, s)
	}
	if s.Analyse(ctx); s.Setup {
		g.pass(ctx, s)
		return nil, wire.Action{}
	}
	h := &heldStep{
		step: g.stage.describe(s), raw: s, conn: connection{g.number, s.Conn}, asks: s.Asks,
		wait: s.Wait, backend: backend{s.Wait.Locks, s.Wait.Session},
	}
	if r := g.stage.current.Load(); r != nil && s.Caveat != "" && g.owner() != Unowned {
		r.noteWhileHolding(s.Caveat)
	}
	through, action := g.admit(ctx, s, func() sighting { return stepSighting(h, s) })
	if through == nil {
		return nil, action
	}
	r := g.stage.current.Load()
	if r == nil {
		g.stage.delay(ctx, cmp.Or(s.Keyed, h.step.Form))
		return through, wire.Action{}
	}
	if action, struck := r.strikesAgain(through, h.step); struck {
		return through, action
	}
	return through, r.await(ctx, r.holdOther(through, h))
}

// pass takes note of a step that is never held.
func (g *stepGate) pass(ctx context.Context, s *step.Step) {
	switch r := g.stage.current.Load(); {
	case s.Wait.ForWork && (g.waitsForWork(senderForm(s)) || g.stage.jobs.isOfLibrary(s)):
	case r == nil:
		g.stage.delay(ctx, "")
	case s.Wait.ForWork && s.Caveat != "":
		r.noteWhileHolding(s.Caveat)
	}
}

// Ended tells the schedule how a step ended.
func (g *stepGate) Ended(s *step.Step, o step.Outcome) {
	g.process.writes.Load().note(s, o)
	g.stage.addresses.note(s, o)
	if s.Interpreted != nil {
		g.endInterpreted(s, o)
		return
	}
	if s.Callee != "" {
		g.stage.jobs.leaveCallee(s)
	}
	ofJob := g.stage.jobs.left(s, func() step.Ending { return stepEnding(o) })
	if !g.endInSchedule(s, o) && !s.Setup {
		g.noteEnd(ofJob)
		if s.Store == schedule.HTTP && !ofJob && g.stage.slow.Load() {
			g.stage.lastCall.Store(time.Now().UnixNano())
		}
	}
}

// endInSchedule reports false if no schedule is being played.
func (g *stepGate) endInSchedule(s *step.Step, o step.Outcome) bool {
	r := g.stage.current.Load()
	if r == nil {
		return false
	}
	if resume := r.stepEnded(connection{g.number, s.Conn}, s, o); resume != nil {
		<-resume
	}
	return true
}

func (r *scheduleRun) stepEnded(w connection, s *step.Step, o step.Outcome) (resume <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.Wait.Locks != nil {
		session, open := r.session(w), o.After == durable.Open
		session.inTx, session.wrote = open, open && (session.wrote || o.Wrote)
	}
	h := r.steps[s]
	if h == nil {
		return nil
	}
	if s.Wait.Locks != nil || s.Wait.Unseen {
		r.blocked = nil // another request may go on
	}
	if o.Expiring != nil && !r.open {
		r.noteExpiring(s.Store, o)
	}
	r.noteReply(h, fmt.Sprint(o.Tags, o.Code))
	if o.None && o.After == durable.Undone {
		r.events.aborted = append(r.events.aborted, h.step.Actor)
	}
	ended := schedule.Ended{End: o.End.String(), Tags: o.Tags, Rows: o.Rows, Code: o.Code, None: o.None, Duplicate: o.Duplicate}
	return r.end(h, withValues(ended, s.SQL, o.Row, nil), o.Row)
}

// SharesMemory tells whether the service has called the URL in IDEMSTORM_STEPS.
func (s *Stage) SharesMemory() bool { return s.memory.Load() }

// Upserts are the collections of MongoDB in which requests create documents that they do not find, with the fields by which they look, as in shop.payments(key).
func (s *Stage) Upserts() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.upserts)
}
