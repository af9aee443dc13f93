package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Activity follows the steps that one process begins from some moment on, whichever controllers decide on them.
type Activity struct {
	process int

	mu      sync.Mutex
	pending map[*step.Step]bool
	open    map[session]bool // transactions, and whether they have written
	wrote   bool
	settled bool // what follows may be the work of a relay
	acked   bool // before any write
	early   bool // see Premature
	steps   int
	last    time.Time
	traces  bool
	trace   []string
}

type session struct {
	route *Route
	conn  uint64
}

// Work says how many steps have begun, and when the last one ended. busy says that a step or a transaction has not
// ended. A delivery, its settlement and a job that is paused are no work.
func (a *Activity) Work() (steps int, last time.Time, busy bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.steps, a.last, len(a.pending)+len(a.open) > 0
}

// Publishes reports whether a step that publishes has begun and not ended.
func (a *Activity) Publishes() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	for s := range a.pending {
		if s.Role == step.Publishes {
			return true
		}
	}
	return false
}

// Premature reports whether the process first wrote after an acknowledgement, or published before the commit of a write.
// Then a crash is likely to show a mistake.
func (a *Activity) Premature() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.early
}

// noteOrder is called with mu held, when a step has ended.
func (a *Activity) noteOrder(on *Route, s *step.Step, o step.Outcome) {
	switch s.Role {
	case step.Acknowledges, step.Delivers:
		a.settled, a.acked = o.Wrote, o.Wrote && !a.wrote
	case step.Publishes:
		for other, wrote := range a.open {
			a.early = a.early || wrote && other.route != on && !a.settled
		}
	default:
		a.wrote, a.early = a.wrote || o.Wrote, a.early || a.acked && o.Wrote
	}
}

// Steps lists the steps that have ended, each without its values and with its outcome. See Set.Trace.
func (a *Activity) Steps() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clip(a.trace)
}

// Reset forgets all steps so far.
func (a *Activity) Reset() {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.pending)
	clear(a.open)
	a.steps, a.trace = 0, nil
}

// Tap makes Watch possible, for all paths that are open or will be. They must read their steps, and have no
// controller yet.
func (s *Set) Tap() (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tapped {
		return nil
	}
	s.tapped = true
	for _, r := range s.routes {
		err = errors.Join(err, r.tapFor(&s.watched))
	}
	return err
}

// Watch follows a process until stop is called.
func (s *Set) Watch(process int) (a *Activity, stop func()) { return s.watch(process, false) }

// Trace is Watch that also keeps the steps.
func (s *Set) Trace(process int) (a *Activity, stop func()) { return s.watch(process, true) }

func (s *Set) watch(process int, traces bool) (a *Activity, stop func()) {
	a = &Activity{process: process, traces: traces, pending: map[*step.Step]bool{}, open: map[session]bool{}}
	s.watched.Store(a, true)
	return a, func() { s.watched.Delete(a) }
}

func (r *Route) tapFor(watched *sync.Map) error {
	r.watched = watched
	return r.SetController(nil)
}

// SetController implements Path.
func (r *Route) SetController(c step.Controller) error {
	if r.watched == nil {
		return r.Path.SetController(c)
	}
	if _, passive := c.(step.Passive); passive || c == nil {
		return r.Path.SetController(passiveTap{tap{r, c}})
	}
	return r.Path.SetController(tap{r, c})
}

// tap shows the steps of a path to the activities of its process, and to its controller if it has one.
type tap struct {
	route *Route
	next  step.Controller
}

type passiveTap struct{ tap }

func (passiveTap) Passive() {}

func (t tap) each(visit func(*Activity)) {
	for watched := range t.route.watched.Range {
		if a := watched.(*Activity); a.process == t.route.Process {
			a.mu.Lock()
			visit(a)
			a.mu.Unlock()
		}
	}
}

func (t tap) Decide(ctx context.Context, s *step.Step) wire.Action {
	if (s.Role == "" || s.Role == step.Publishes) && !s.Wait.ForWork {
		traced := false
		t.each(func(a *Activity) { a.pending[s], a.steps, traced = true, a.steps+1, traced || a.traces })
		ctx = step.OnSetAside(ctx, func() { t.setAside(s) })
		if traced {
			s.Analyse(ctx)
		}
	}
	if t.next == nil {
		return wire.Action{}
	}
	return t.next.Decide(ctx, s)
}

// setAside forgets the step of a job that is paused, with its transaction.
func (t tap) setAside(s *step.Step) {
	t.each(func(a *Activity) {
		if a.pending[s] {
			a.steps--
		}
		delete(a.pending, s)
		delete(a.open, session{t.route, s.Conn})
	})
}

func (t tap) Ended(s *step.Step, o step.Outcome) {
	if t.next != nil {
		t.next.Ended(s, o)
	}
	t.each(func(a *Activity) {
		a.noteOrder(t.route, s, o)
		on := session{t.route, s.Conn}
		if s.Role == step.Acknowledges && o.After != durable.Open { // it may be the commit of a transaction
			delete(a.open, on)
		}
		if !a.pending[s] {
			return
		}
		delete(a.pending, s)
		wrote := o.Wrote || a.open[on]
		if delete(a.open, on); o.After == durable.Open && step.Survives(o.End) {
			a.open[on] = wrote
		}
		if a.last = time.Now(); a.traces && !s.Setup {
			a.trace = append(a.trace, fmt.Sprintln(s.Store, cmp.Or(s.Name, s.Form), o.End, o.Code, o.Rows > 0, o.Found, o.Wrote, o.After))
		}
	})
}
