package explore

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// snapshot is the state of all actors at one look.
type snapshot struct {
	changes int         // of the run, when the snapshot was taken
	running []int       // actors that may send a statement or get an answer at any time
	listens bool        // all of these get notifications, and may wait for one
	waiting []*heldStep // with the database
	held    int
	delayed bool // an answer is kept back until its actor's turn
	gathers bool // parallel steps may be on their way
	awaited bool // all that run are jobs or have their answers, and the stage knows how long to wait for them
	over    bool
}

func (r *scheduleRun) snapshot() (s snapshot) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s.changes, s.over, s.listens, s.awaited = r.changes, true, true, true
	s.gathers = r.gathers()
	for i, a := range r.actors {
		s.waiting = append(s.waiting, a.sent...)
		s.held += len(a.held)
		s.delayed = s.delayed || a.resume != nil
		if r.finished(a) {
			continue
		}
		s.over = false
		if a.runs() && !a.quiet {
			s.running = append(s.running, i)
			s.listens = s.listens && r.hasListener(i)
			s.awaited = s.awaited && (a.cycle != nil || a.play != nil || r.awaitsDelivery(i))
		}
	}
	return s
}

// finished tells whether an actor has its answer, and its server has sent what it sends after that. The caller holds mu.
func (r *scheduleRun) finished(a *actorState) bool {
	if !a.started { // see Time
		return len(a.held) == 0
	}
	if a.play == nil || r.stage.after == 0 || a.cycle != nil {
		return a.play != nil
	}
	silent := min(time.Since(r.c.Began)-time.Duration(a.play.DoneNS), time.Since(a.endedAt))
	return len(a.held)+len(a.sent) == 0 && silent > r.stage.silenceAfter(a)
}

// Settle implements Run.
func (r *scheduleRun) Settle(ctx context.Context) (Moment, error) {
	w := wait{run: r, since: time.Now()}
	timer := time.NewTimer(late)
	defer timer.Stop()
	for {
		m, settled, err := w.poll(ctx)
		if err != nil || settled {
			return m, err
		}
		// Each change wakes this loop. Without one, it looks less and less often, so that it leaves the processors to a slow server.
		timer.Reset(min(late+time.Since(w.since)/2, longestPoll))
		select {
		case <-r.changed:
		case <-timer.C:
		case <-ctx.Done():
			return Moment{}, fmt.Errorf("wait until all actors are held, blocked or done: %w", ctx.Err())
		}
	}
}

// awaitFirstStep waits until an actor has a held step or its answer. An actor that does neither for a while counts as quiet: it may wait for
// another one inside the server, which no statement shows.
func (r *scheduleRun) awaitFirstStep(ctx context.Context, actor int) error {
	within := r.stage.quiet()
	if r.stage.opts.Consumer && actor == 0 && r.actors[0].cycle == nil {
		within = max(within, settlesWithin) // see awaitsDelivery
	}
	a := r.actors[actor]
	comesWithin := func(d time.Duration) bool {
		quiet, cancel := context.WithTimeout(ctx, d)
		defer cancel()
		return r.until(quiet, func() bool { return a.play != nil || len(a.held) > 0 })
	}
	switch {
	case comesWithin(within) || comesWithin(r.timeToProve(actor)):
		afterAnswer, cancel := context.WithTimeout(ctx, r.stage.after)
		defer cancel()
		r.until(afterAnswer, func() bool { return len(a.held) > 0 || r.finished(a) })
		if r.stage.Long() { // parallel first steps must not count for the next actor
			gathering, cancel := context.WithTimeout(ctx, 2*gatherFor)
			defer cancel()
			<-gathering.Done()
		}
	case ctx.Err() != nil:
		return fmt.Errorf("wait for the first statement of %s: %w", r.scenario.Actors[actor].Name, ctx.Err())
	default:
		r.markIdle([]int{actor})
	}
	return nil
}

// wait is the state of one call of Settle.
type wait struct {
	run     *scheduleRun
	since   time.Time // of the last change
	changes int
	checks  int // how often the database reported every waiting statement as blocked since the last change
}

// poll checks once whether the actors have settled: none runs, all waiting statements are blocked, and a step can be released.
func (w *wait) poll(ctx context.Context) (m Moment, settled bool, err error) {
	r, s := w.run, w.run.snapshot()
	if s.changes != w.changes {
		w.changes, w.checks, w.since = s.changes, 0, time.Now()
	}
	unchanged := time.Since(w.since)
	switch {
	case s.over && r.startDue(ctx):
		return m, false, nil
	case s.over:
		m, settled = r.moment(s.changes, nil)
		return m, settled, nil
	case unchanged > stuckAfter:
		text := ""
		for _, h := range s.waiting {
			text += "\n  waits in the database: " + stepID(h.step)
		}
		for _, i := range s.running {
			text += "\n  runs: " + r.scenario.Actors[i].Name
		}
		if len(s.waiting) == 0 {
			return m, false, fmt.Errorf("the service sent no statement and no answer for %v. Earlier errors may have used up its pool of connections%s", stuckAfter, text)
		}
		return m, false, fmt.Errorf("nothing happened for %v, and nothing can be released: %s", stuckAfter, text)
	case len(s.running) > 0:
		longer := r.timeToProve(s.running...)
		switch {
		case s.awaited:
		case unchanged > max(defaultQuiet, r.stage.quiet())+longer && r.stage.ResumeJobs():
			r.noteWhileHolding(r.scenario.Actors[s.running[0]].Name + " may have waited for background work, so that work went on unordered")
		case s.held == 0 && !s.delayed:
		case s.listens && unchanged > listensFor:
			r.mu.Lock()
			defer r.mu.Unlock()
			for _, i := range s.running {
				r.actors[i].quiet = true
			}
			r.notify()
		case unchanged > r.stage.quiet()+longer && (r.stage.sharing.Load() || unchanged > r.stage.ackPeriod()):
			r.markIdle(s.running)
		}
		return m, false, nil
	case s.held == 0 && !s.delayed: // a quiet actor has to continue, or the database has to end a deadlock
		return m, false, nil
	case s.gathers && unchanged < gatherFor:
		return m, false, nil
	}
	var blocked []schedule.Blocked
	if len(s.waiting) > 0 {
		if blocked, err = w.blocked(ctx, s); err != nil || blocked == nil {
			return m, false, err
		}
	}
	if s.delayed {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.resumeNext()
		return m, false, nil
	}
	if r.startDue(ctx) {
		return m, false, nil
	}
	m, settled = r.moment(s.changes, blocked)
	return m, settled, nil
}

// blocked finds the actors that each waiting statement waits for. It returns nil while that is not certain. The database is asked only about
// statements that are late, and twice, because a lock that is just being passed on looks like one that is waited for.
func (w *wait) blocked(ctx context.Context, s snapshot) (out []schedule.Blocked, err error) {
	r := w.run
	r.mu.Lock()
	for _, h := range s.waiting {
		if b, cached := r.blocked[h]; cached {
			out = append(out, b)
		}
	}
	r.mu.Unlock()
	if len(out) == len(s.waiting) {
		return out, nil
	}
	if time.Since(w.since) < late {
		return nil, nil
	}

	blockers, err := r.blockers(ctx, s.waiting)
	if err != nil {
		return nil, err
	}
	out = nil
	for _, h := range s.waiting {
		if h.wait.Unseen && time.Since(w.since) > r.stage.quiet() { // it cannot be asked who waits for whom
			out = append(out, schedule.Blocked{Step: h.step, On: r.others(h.step.Actor)})
			continue
		}
		if len(blockers[h.backend]) == 0 {
			w.checks = 0
			return nil, nil
		}
		out = append(out, schedule.Blocked{Step: h.step, On: r.owners(blockers[h.backend])})
	}
	if w.checks++; w.checks < 2 {
		return nil, nil
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.blocked = map[*heldStep]schedule.Blocked{}
	if r.changes == s.changes {
		for i, h := range s.waiting {
			r.blocked[h] = out[i]
		}
	}
	return out, nil
}

// backend is a session in a store that has locks. It is zero in other stores.
type backend struct {
	locks step.LockWatcher
	id    int32
}

// blockers finds the backends that each waiting step waits for.
func (r *scheduleRun) blockers(ctx context.Context, waiting []*heldStep) (map[backend][]backend, error) {
	asked := map[step.LockWatcher][]int32{}
	for _, h := range waiting {
		if b := h.backend; b.locks != nil {
			asked[b.locks] = append(asked[b.locks], b.id)
		}
	}
	found := map[backend][]backend{}
	for locks, ids := range asked {
		answer, err := locks.Blockers(ctx, ids)
		if err != nil {
			return nil, err
		}
		for id, holders := range answer {
			waiter := backend{locks, id}
			for _, holder := range holders {
				found[waiter] = append(found[waiter], backend{locks, holder})
			}
			if slices.Contains(holders, step.AnyTransaction) {
				found[waiter] = append(found[waiter], r.transactionsBeside(waiter)...)
			}
		}
	}
	return found, nil
}

// transactionsBeside are the other backends of a store that have a transaction open.
func (r *scheduleRun) transactionsBeside(b backend) (others []backend) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sessions {
		if s.backend.locks == b.locks && s.backend != b && s.inTx {
			others = append(others, s.backend)
		}
	}
	return others
}

// others are the actors that have no answer yet, except one.
func (r *scheduleRun) others(but int) (actors []int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, a := range r.actors {
		if i != but && a.started && a.play == nil {
			actors = append(actors, i)
		}
	}
	return actors
}

// owners are the actors whose backends these are.
func (r *scheduleRun) owners(backends []backend) []int {
	r.mu.Lock()
	defer r.mu.Unlock()
	owners := []int{}
	for actor, a := range r.actors {
		if slices.ContainsFunc(a.conns, func(w connection) bool {
			s := r.sessions[w]
			return s.actor == actor && slices.Contains(backends, s.backend)
		}) {
			owners = append(owners, actor)
		}
	}
	return owners
}

// moment returns what has happened since the last moment; false if there was a change after the snapshot that it follows from.
func (r *scheduleRun) moment(changes int, blocked []schedule.Blocked) (Moment, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.changes != changes {
		return Moment{}, false
	}
	m := r.events
	m.Learned = r.stage.foundNewAccess()
	r.events = Moment{}
	m.Blocked = append([]schedule.Blocked(nil), blocked...)
	for _, b := range blocked {
		timed := slices.ContainsFunc(r.actors[b.Step.Actor].sent, func(h *heldStep) bool { return h.wait.Timed && h.step.Same(b.Step) })
		if timed || r.stage.timeouts.Load() && b.Step.Store.Traits().Parsed {
			m.Timed = append(m.Timed, b.Step)
		}
	}
	m.Over = true
	for _, a := range r.actors {
		finished := r.finished(a)
		m.Over = m.Over && finished
		if finished && a.unseen && a.steps == 0 { // a server may answer first, and work afterwards
			a.unseen = false
			m.Unseen = append(m.Unseen, a.play.Answer)
		}
		for _, h := range a.held {
			if h.polls {
				m.Asking = append(m.Asking, h.step)
			} else {
				m.Held = append(m.Held, h.step)
			}
		}
	}
	if len(m.Held) == 0 {
		m.Held, m.Asking = m.Asking, nil
	}
	return m, true
}

// markIdle lets the other actors go on without these, which have done nothing that the stage can see.
func (r *scheduleRun) markIdle(actors []int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, i := range actors {
		r.actors[i].quiet = true
		if !r.holdsUpConnection() {
			r.stage.inner.after.Store(r.actors[i].steps, true)
		}
		r.note(fmt.Sprintf("%s sent no statement for %v, so the others continued. Its place in the order was not explored",
			r.scenario.Actors[i].Name, r.stage.quiet()))
	}
	r.notify()
}

// listensFor is after what time without a statement a request that gets notifications waits for one.
const listensFor = 30 * time.Millisecond

// hasListener tells whether a connection of an actor gets notifications. The caller holds mu.
func (r *scheduleRun) hasListener(actor int) bool {
	for _, s := range r.sessions {
		if s.actor == actor && s.listens {
			return true
		}
	}
	return false
}

// resumeListenerWaits lets the schedule wait again for those that wait for a notification: it may have been sent now. The caller holds mu.
func (r *scheduleRun) resumeListenerWaits() {
	for i, a := range r.actors {
		a.quiet = a.quiet && !r.hasListener(i)
	}
}
