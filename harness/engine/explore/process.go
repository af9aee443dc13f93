package explore

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Unowned as the owner of a Process says that it gets no request while a schedule runs.
const Unowned = -2

// Process is one process of the service. Its gates know which steps come from the same place, whatever their store is.
type Process struct {
	stage *Stage
	name  string
	kind  string // processes of one kind run the same program
	owner atomic.Int64

	called atomic.Bool              // another process has called it
	writes atomic.Pointer[writeLog] // nil outside WritesOf

	// The stage's jobs.mu guards the following.
	cycle    *cycle                    // the last one; nil before the first
	conns    map[connection]*ownership // of transactions that are open
	seen     time.Time                 // when its last step came
	passed   string                    // the form of the last statement that did not wait
	passedAt time.Time
	calls    []openCall // from other processes

	asksForJobs bool // a job library has sent a step of its own
}

// Process adds a process. owner is the actor that sends requests to it, from 0, or Shared, or Unowned.
func (s *Stage) Process(name, kind string, owner int) *Process {
	p := &Process{stage: s, name: name, kind: kind, conns: map[connection]*ownership{}}
	p.SetOwner(owner)
	if owner == Shared {
		s.sharing.Store(true)
	}
	s.jobs.mu.Lock()
	defer s.jobs.mu.Unlock()
	s.jobs.processes = append(s.jobs.processes, p)
	return p
}

// SetOwner gives the process to another actor, between two schedules.
func (p *Process) SetOwner(owner int) { p.owner.Store(int64(owner)) }

func (p *Process) ownedBy() int { return int(p.owner.Load()) }

// Name is how reports name the process.
func (p *Process) Name() string { return p.name }

// Kind is equal for processes that run the same program.
func (p *Process) Kind() string { return p.kind }

func (p *Process) gate() gate {
	p.stage.gates++
	return gate{stage: p.stage, process: p, number: p.stage.gates}
}

// sighting is a step of any store, as far as it matters for telling jobs from requests.
type sighting struct {
	raw      any // what the proxy has received
	conn     connection
	form     string
	shape    string // tells apart steps of one form, by the number of their arguments
	text     string
	neutral  bool // every sender has such steps: they begin or end a transaction, or set up a connection
	begins   bool // a transaction
	inTx     bool
	snapshot bool // it asks for a level above READ COMMITTED
	writes   bool
	library  bool      // a job library has sent it by itself
	began    time.Time // when such a step went to its store
	queues   bool      // other steps of its process may wait behind it, since clients of Redis share one connection
}

// ownership says who has a transaction open.
type ownership struct {
	began    time.Time
	snapshot bool     // see sighting
	known    bool     // a step has shown the sender
	request  bool     // the sender is a request
	cycle    *cycle   // or a job that is followed; neither means work that passes
	wrote    []string // forms that count when it commits
}

// passage is a step between its arrival and its end.
type passage struct {
	sighting
	process *Process
	owner   *ownership
}

// ignores reports whether nobody needs to know what passes this gate.
func (g *gate) ignores() bool { return g.owner() == Unowned && !g.stage.jobs.active.Load() }

// admit finds out who has sent a step, and keeps a job waiting while jobs are paused. It returns the gate through which
// a schedule gets the step, or nil and what happens to a step that has no place in one.
func (g *gate) admit(ctx context.Context, from *step.Step, describe func() sighting) (*gate, wire.Action) {
	j := &g.stage.jobs
	if !j.active.Load() {
		return g, wire.Action{}
	}
	s := describe()
	if s.library = j.isOfLibrary(from); s.library {
		j.passLibraryStep(ctx, g.process, s)
		return nil, wire.Action{}
	}
	passes := !s.neutral && g.stage.isUnrelated(s.form)
	j.mu.Lock()
	owner, wait := j.assign(g.process, s, passes)
	j.mu.Unlock()
	if wait != nil && !g.stage.park(ctx, wait) {
		return nil, wire.Action{Verb: wire.CutBefore} // the pause must not let a worker take a job after its death
	}
	j.mu.Lock()
	through, unordered := j.route(g, s, owner), j.isUnordered(s, owner) && !passes
	j.mu.Unlock()
	if r := g.stage.current.Load(); r != nil && unordered && g.owner() != Unowned {
		r.noteWhileHolding("the server also sends this without a " + g.stage.words().Request + ", so it was not ordered: " + schedule.OneLine(s.text))
	}
	return through, wire.Action{}
}

// assign finds the owner of a step. If the step begins a cycle of a job that must wait, it returns that too.
func (j *jobs) assign(p *Process, s sighting, passes bool) (*ownership, *parked) {
	if m := j.ownMessage(s); m != nil {
		return j.assignMessage(p, s, m)
	}
	now := time.Now()
	o := p.conns[s.conn]
	if o == nil {
		o = &ownership{began: now}
		p.conns[s.conn] = o
	}
	o.snapshot = o.snapshot || s.snapshot
	p.seen, j.underWay[s.raw] = now, passage{s, p, o}
	j.notify()
	if o.known || s.neutral {
		o.cycle.enter(j, now, s)
		return o, nil
	}
	o.known = true
	j.noteLateTaker(p, s.form)
	c, entry := p.cycle, j.byEntry(p, s.form) != nil && !p.cycle.goesOnWith(s)
	watched := c != nil && c.watched
	if watched && j.finding && c.job.queues && !c.worked && !j.followed[c.entry] && j.idleForms[c.entry] {
		watched = false // that cycle is one command, and this step has waited behind it
	}
	switch {
	case j.recording, j.free[s.form], passes && (!j.finding || s.queues && !j.followed[s.form]):
	case !j.ordered:
		o.request = !j.idleForms[s.form]
	case j.finding && entry && watched && c.worked && s.queues && j.idleForms[s.form] && s.form != c.entry:
	case p.caller() != nil && !entry && !j.idleForms[s.form] && !(watched && j.jobForms[s.form]):
		o.request, o.cycle = p.caller().request, p.caller().cycle
	case j.finding && j.probed == nil && !entry && j.continues(p, s.form, now):
		o.cycle = c
	case entry && j.paused, j.paused && !watched && j.parksAll(p):
		return o, j.addParked(p, s, o)
	case entry && !watched:
		p.cycle = newCycle(nil, s.form)
		o.cycle = p.cycle
	case entry:
	case watched, c != nil && !j.paused && j.jobForms[s.form], c != nil && j.pausing && j.jobForms[s.form]:
		o.cycle = c
	default:
		o.request = true
	}
	p.passed, p.passedAt = s.form, now
	o.cycle.enter(j, now, s)
	return o, nil
}

// route returns the gate through which a schedule gets a step; nil for none.
func (j *jobs) route(g *gate, s sighting, o *ownership) *gate {
	through := *g
	switch {
	case o.cycle != nil && o.cycle.actor >= 0:
		actor := o.cycle.actor
		through.job, through.snapshot = &actor, o.snapshot
	case g.owner() == Unowned, o.known && !o.request:
		return nil
	case !o.known && g.process.cycle != nil && g.process.cycle.watched:
		return nil
	case !o.known: // the next step shows whose transaction it is
		through.unheld = j.transactions && (s.begins || s.inTx)
	}
	return &through
}

// isUnordered reports whether a step is one of a job that cannot be paused.
func (j *jobs) isUnordered(s sighting, o *ownership) bool {
	return !j.ordered && !j.recording && !s.neutral && !o.request
}

// left notes the end of a step, and reports whether a job has sent it.
func (j *jobs) left(raw any, describe func() step.Ending) (ofJob bool) {
	if !j.active.Load() {
		return false
	}
	e := describe()
	j.mu.Lock()
	defer j.mu.Unlock()
	s, found := j.underWay[raw]
	if !found {
		return false
	}
	delete(j.underWay, raw)
	defer j.notify()
	if s.library {
		j.noteReport(s)
		if !e.Open && s.inTx {
			delete(s.process.conns, s.conn)
		}
		return true
	}
	o, now := s.owner, time.Now()
	usual := s.neutral || j.idleKeys[keyOf(s.sighting, e)]
	if !usual {
		j.asking.note(s.sighting, e)
	}
	if j.recording {
		j.log = append(j.log, logged{s.sighting, s.process, e, now})
	}
	if o.request {
		j.notePause(s.process, s.sighting, e, now)
		j.noteRequestStep(s.process, s.sighting, now)
	}
	o.cycle.leave(now, s.sighting, e, usual)
	if m := j.ownMessage(s.sighting); m != nil {
		j.noteMessage(o.cycle, m, e)
		return true
	}
	if s.writes && !e.Failed && !e.Nothing && (o.request || !usual) {
		o.wrote = append(o.wrote, s.form)
	}
	if !e.Open || s.isDelivery() {
		if !e.Failed && !e.Reverted {
			j.noteCommit(o, now)
		}
		delete(s.process.conns, s.conn)
	}
	return o.known && !o.request || !o.known && j.transactions
}

// Forget ends the transactions of a process that was killed.
func (p *Process) Forget() {
	j := &p.stage.jobs
	j.mu.Lock()
	defer j.mu.Unlock()
	j.abandoned = j.abandoned || j.worksForLibrary(p)
	p.end()
}

// ForgetIdle is Forget for a process that was killed between two operations. It has left no job whose lease must end.
func ForgetIdle(p *Process) { p.stage.jobs.locked(p.end) }

// end needs the stage's jobs.mu.
func (p *Process) end() {
	clear(p.conns)
	if p.cycle != nil {
		p.cycle.dead = true
	}
	p.stage.jobs.notify()
}

// AwaitStep waits until a process that was started again sends a step, or for a time. It returns at once unless jobs
// are ordered.
func (p *Process) AwaitStep(ctx context.Context, since time.Time, within time.Duration) {
	j := &p.stage.jobs
	j.await(ctx, within, func() bool { return !j.ordered || p.seen.After(since) })
}
