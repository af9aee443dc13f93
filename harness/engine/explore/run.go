package explore

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// scheduleRun is one schedule that is being played on a stage. It implements Run.
type scheduleRun struct {
	stage    *Stage
	scenario Scenario
	c        Case
	changed  chan struct{}  // signals a change since the last look; holds one token
	acting   sync.WaitGroup // the actors' goroutines
	looking  sync.RWMutex   // held while the harness looks whether work is saved; steps that pass unheld wait for it

	mu          sync.Mutex // guards what follows
	open        bool       // every step passes unheld
	wrote       bool       // see outwaitTimer
	heldUp      bool       // see holdsUpConnection
	kept        bool       // a late step will end the schedule
	actors      []*actorState
	steps       map[any]*heldStep   // those that have not ended, by what the proxy has received
	unheld      map[any]*actorState // the same for those that pass; see hurried
	sessions    map[connection]*session
	turn        int             // the actor whose step was released last
	events      Moment          // what has happened since the last moment
	changes     int             // counts changes
	expiring    []expiryKey     // keys that have expired in this schedule or may do so
	took        []schedule.Step // those that have ended
	wroteOpenly bool            // a step has changed something since all were let pass
	replied     []reply         // the steps of stores, in the order in which they have ended
	lasting     lastingFault
	// saved tells whether the work of the first actor is there, once a fault has struck it that its server survives; nil if that cannot be told.
	saved func(context.Context, Case) bool
	// blocked caches which statements wait for which actors. A statement waits until a transaction ends, and asking the database takes longer
	// than most statements do.
	blocked map[*heldStep]schedule.Blocked
}

// actorState is the state of one actor in a schedule.
type actorState struct {
	held      []*heldStep    // waiting to be released
	sent      []*heldStep    // with the database
	resume    chan struct{}  // close it to pass on the end of an answer that is kept back; nil if none is
	conns     []connection   // connections used, in that order
	turns     map[string]int // its writes so far, by form; see sampleTurn
	unheld    int            // with the database, see hurried
	started   bool
	steps     int                  // how many steps were held so far
	play      *Play                // set when the actor has its answer
	polled    lastPoll             // see there
	last      string               // text of the last step
	asks      bool                 // the harness looks whether its work is saved
	timedOut  bool                 // the others were held until a time limit of its statement was over
	quiet     bool                 // the others go on without waiting for this actor
	asked     map[string]pollState // the last replies, by what was asked
	endedAt   time.Time            // its last step
	endedForm string               // of that step; "" if it has failed
	process   *Process             // of a job
	cycle     *cycle               // the same

	unseen    bool // it was answered before its first step, and no moment has said so yet
	outwaited bool // its first write is held for a timer; see outwaitTimer
}

// runs tells whether a started actor may do anything at any time: it has no step that is held or with the database, and no answer is kept back.
func (a *actorState) runs() bool {
	return a.asks || a.unheld > 0 || len(a.held) == 0 && len(a.sent) == 0 && a.resume == nil
}

// heldStep is a step that the schedule holds, or has released.
type heldStep struct {
	step      schedule.Step
	described *step.Described // nil unless an interpreter has done so
	raw       any             // what the proxy has received
	conn      connection
	process   *Process // that has sent it; nil for a step of the actor time
	backend   backend
	wait      step.Wait
	expires   expiryKey // what a step of the actor time lets expire
	asks      string    // what stays the same when a request sends the step again, because it waits for another one; "" for a commit
	polls     bool      // the request waits for another one, by asking again and again
	poll      lastPoll  // that it repeats
	release   chan wire.Action
	// unreleased happens to a step that the schedule never releases, because its client has gone or the schedule is over. The zero value
	// forwards it, since the client had sent it.
	unreleased wire.Action
}

// start starts an actor. releaseAll waits for it.
func (r *scheduleRun) start(ctx context.Context, i int) {
	r.mu.Lock()
	r.actors[i].started, r.turn = true, i
	r.mu.Unlock()
	r.acting.Go(func() {
		play := r.act(ctx, i)
		play.Answer.Actor, play.DoneNS = i, int64(time.Since(r.c.Began))
		if contract.Success(play.Answer.Shown()) && contract.Success(play.Answer.Status) { // a 200 may mean "try again"
			play.Answer.Unsaved = r.writes(i) && !r.scenario.Saved(ctx, r.c) || i == 0 && r.ackedBeforeCommit(ctx)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		a := r.actors[i]
		if !r.open {
			r.notePollEnd(i)
		}
		a.asks, a.play, play.Passed = false, &play, play.Passed || a.timedOut
		r.events.Answers = append(r.events.Answers, play.Answer)
		// All actors start before any step is released, so an answer without a statement was decided where nothing is held. A retry may be
		// answered from memory: the statements of its first request were seen.
		explained := r.stage.hasEmbedded() || r.scenario.Actors[i].Due != nil // a service may ignore an event
		a.unseen = a.steps == 0 && !r.open && !explained
		r.notify()
	})
}

// ackedBeforeCommit tells whether the first actor was told of a success after a fault, and its work is not saved yet. What the server sends meanwhile waits.
func (r *scheduleRun) ackedBeforeCommit(ctx context.Context) bool {
	r.looking.Lock()
	defer r.looking.Unlock()
	r.mu.Lock()
	saved := r.saved
	r.mu.Unlock()
	return saved != nil && !saved(ctx, r.c)
}

// writes tells whether an actor that has its answer has changed rows in a transaction that is still open. Until asks is false again, its next step is not released.
func (r *scheduleRun) writes(actor int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.actors[actor].asks = r.actors[actor].asks || r.actors[actor].outwaited
	for _, s := range r.sessions {
		r.actors[actor].asks = r.actors[actor].asks || r.scenario.Saved != nil && s.actor == actor && s.inTx && s.wrote
	}
	return r.actors[actor].asks
}

// notify signals a change. The caller holds mu.
func (r *scheduleRun) notify() {
	r.changes++
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

// until waits until something is true, which it checks after each change. It returns false if ctx ends before.
func (r *scheduleRun) until(ctx context.Context, is func() bool) bool {
	for {
		r.mu.Lock()
		done := is()
		r.mu.Unlock()
		if done {
			return true
		}
		select {
		case <-r.changed:
		case <-ctx.Done():
			return false
		}
	}
}

// await returns what is to happen to a held step; nil passes unheld.
func (r *scheduleRun) await(ctx context.Context, h *heldStep) wire.Action {
	if h == nil {
		r.looking.RLock()
		defer r.looking.RUnlock()
		return wire.Action{}
	}
	select {
	case action := <-h.release:
		return action
	case <-ctx.Done():
	}

	// The client has gone. The step is withdrawn, unless it was released in the meantime.
	r.mu.Lock()
	defer r.mu.Unlock()
	select {
	case action := <-h.release:
		return action
	default:
	}
	a := r.actors[h.step.Actor]
	a.held = without(a.held, h)
	r.blocked = nil
	r.note(r.scenario.Actors[h.step.Actor].Name + "'s server closed the connection before its statement was answered")
	r.notify()
	return h.unreleased
}

// holdOther is holdInterpreted for a step that describes itself.
func (r *scheduleRun) holdOther(g *gate, h *heldStep) *heldStep {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open {
		return nil
	}
	return r.hold(g, h)
}

// hold adds a step to those that its actor has held, or returns nil if it belongs to none. The caller holds mu.
func (r *scheduleRun) hold(g *gate, h *heldStep) *heldStep {
	actor, ok := r.sender(g, h.conn)
	if !ok {
		r.note("this statement belongs to none of the " + r.stage.words().Attempts + ", so it was not ordered: " + h.step.SQL)
		return nil
	}
	if r.letsPass(actor, h) || r.actors[actor].isEarlyAck(h) {
		return nil
	}
	a := r.actors[actor]
	again := !h.step.Writes && a.last == h.step.SQL
	if again && h.wait.Polls { // it asks until another one is done, however often that is
		r.notify()
		return nil
	}
	h.step.Actor, h.release, a.last = actor, make(chan wire.Action, 1), h.step.SQL
	h.process = g.process
	r.sampleTurn(a, &h.step)
	if g.process.called.Load() && g.job == nil {
		h.step.Sender = g.process.kind
	}
	if !slices.Contains(a.conns, h.conn) {
		a.conns = append(a.conns, h.conn)
	}
	h.step.Conn = slices.Index(a.conns, h.conn) + 1
	s := r.session(h.conn)
	s.actor, s.backend = actor, h.backend
	r.steps[h.raw] = h
	a.held, a.quiet = append(a.held, h), false
	a.steps++
	if r.leavesOrderOpen(h) {
		r.events.parallel = true
	}
	if h.asks != "" {
		r.markPoll(h)
	}
	r.notify()
	return h
}

// session is what is known of one connection during a schedule.
type session struct {
	actor    int // the actor that used it last; -1 for none yet
	backend  backend
	inTx     bool         // its transaction began in this schedule
	wrote    bool         // its transaction has changed rows
	listens  bool         // it gets notifications
	followed step.Session // nil unless its steps are interpreted
}

func (r *scheduleRun) session(w connection) *session {
	s := r.sessions[w]
	if s == nil {
		s = &session{actor: -1}
		r.sessions[w] = s
	}
	return s
}

// sender finds the actor that has sent a step. A gate with an owner sees that actor alone. Behind a shared gate only one actor runs at a time,
// since the others are held, wait for the database, or are done. If several could have sent the step, the one that has a transaction open on the
// connection, or used it last, is taken; otherwise the first is, with a note.
func (r *scheduleRun) sender(g *gate, w connection) (actor int, ok bool) {
	if g.owner() != Shared {
		return g.owner(), g.owner() < len(r.actors)
	}
	s := r.session(w)
	if s.inTx && s.actor >= 0 {
		return s.actor, true
	}
	inTx := map[int]bool{}
	for _, other := range r.sessions {
		inTx[other.actor] = inTx[other.actor] || other.inTx
	}
	var running, free []int // free ones have no transaction open
	for i, a := range r.actors {
		if a.started && a.play == nil && a.runs() && a.cycle == nil {
			running = append(running, i)
			if !inTx[i] {
				free = append(free, i)
			}
		}
	}
	switch {
	case len(running) == 0: // a long request may send it beside a step that is held, and any request after its answer
		last := r.actors[r.turn]
		return r.turn, r.stage.Long() && last.play == nil || last.play != nil && !r.finished(last)
	case len(running) == 1:
		return running[0], true
	case len(free) == 1: // the others would continue in their open transactions
		return free[0], true
	case slices.Contains(running, s.actor):
		return s.actor, true
	}
	r.note("several " + r.stage.words().Attempts + " could have sent a statement; it was attributed to the first of them")
	return running[0], true
}

// find returns the held step that a moment named. The caller holds mu.
func (r *scheduleRun) find(step schedule.Step) (*heldStep, error) {
	held := r.actors[step.Actor].held
	at := slices.IndexFunc(held, func(h *heldStep) bool { return h.step.Same(step) }) // parallel steps may have one form
	if at < 0 {
		at = slices.IndexFunc(held, func(h *heldStep) bool { return stepID(h.step) == stepID(step) })
	}
	if at < 0 {
		return nil, fmt.Errorf("%w: it gave up this statement before it was released: %s", ErrDiverged, stepID(step))
	}
	return held[at], nil
}

func without(list []*heldStep, h *heldStep) []*heldStep {
	return slices.DeleteFunc(list, func(other *heldStep) bool { return other == h })
}

// end records how a held step ended, and the first row of its result. If resume is not nil, the end of the answer must be kept back until it is closed.
// The caller holds mu.
func (r *scheduleRun) end(h *heldStep, ended schedule.Ended, row []wire.Value) (resume <-chan struct{}) {
	// A deadlock may have let this statement go on. The error of the other one, which no longer waits, comes later.
	if _, waited := r.blocked[h]; waited {
		r.blocked = nil
	}
	delete(r.steps, h.raw)
	a := r.actors[h.step.Actor]
	a.sent, a.endedAt = without(a.sent, h), time.Now()
	if s, is := h.raw.(*step.Step); is && ended.End == wire.Answered.String() && ended.Code == "" && !s.Neutral {
		a.endedForm = senderForm(s)
	} else {
		a.endedForm = ""
	}
	if h.asks != "" {
		r.noteRefusal(h.step, ended)
	}
	r.noteChange(h)
	ended.Step = h.step
	r.events.Ended = append(r.events.Ended, ended)
	if h.step.Kind != schedule.Expire {
		r.replied = append(r.replied, reply{ended, row})
	}
	r.notify()
	if !r.stage.sharing.Load() || r.open || h.step.Actor == r.turn || ended.End != wire.Answered.String() {
		return nil
	}
	if a.resume == nil { // else its other connection waits already, as with a statement that follows its answer
		a.resume = make(chan struct{})
	}
	return a.resume
}

// resumeNext passes on the answer of one actor whose lock came free while another one ran. Only one actor resumes at a time, so that the next
// statement can be attributed. The caller holds mu.
func (r *scheduleRun) resumeNext() bool {
	for i, a := range r.actors {
		if a.resume != nil {
			close(a.resume)
			a.resume, r.turn = nil, i
			r.notify()
			return true
		}
	}
	return false
}

func (r *scheduleRun) note(text string) { r.events.Notes = append(r.events.Notes, text) }

// noteWhileHolding is note for callers that do not hold mu.
func (r *scheduleRun) noteWhileHolding(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.open {
		r.note(text)
	}
}

// mostSteps bounds each schedule, and so the time and the memory that its analysis takes.
const mostSteps = 10_000

// errEndless ends a search without a verdict.
var errEndless = fmt.Errorf("a schedule did not end within %d steps", mostSteps)

// Release implements Run.
func (r *scheduleRun) Release(step schedule.Step) error { return r.releaseWith(step, wire.Action{}) }

// releaseWith releases a held step; action happens to it.
func (r *scheduleRun) releaseWith(step schedule.Step, action wire.Action) error {
	r.outwaitTimer(step)
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.took) >= mostSteps {
		return fmt.Errorf("%w; %s may repeat this step without a limit: %s",
			errEndless, r.scenario.Actors[step.Actor].Name, schedule.OneLine(textOf(step)))
	}
	h, err := r.find(step)
	if err != nil {
		return err
	}
	r.send(h, action)
	return nil
}

// send lets a held step go on. The caller holds mu.
func (r *scheduleRun) send(h *heldStep, action wire.Action) {
	a := r.actors[h.step.Actor]
	a.held = without(a.held, h)
	a.sent, r.turn = append(a.sent, h), h.step.Actor
	if h.polls {
		a.polled = h.poll
	}
	if h.step.Kind == schedule.Expire {
		r.expire(h)
		return
	}
	if action != (wire.Action{}) {
		r.blocked = nil
	}
	if action.SplitSync = h.step.Kind == schedule.Execute; h.described != nil {
		r.sessions[h.conn].followed.Released(h.described)
	}
	h.release <- action
	r.changes++
}

// Finish implements Run.
func (r *scheduleRun) Finish(ctx context.Context) (schedule.Outcome, error) {
	if err := r.releaseAll(ctx); err != nil {
		return schedule.Outcome{}, err
	}
	plays := r.plays()
	outcome, err := r.scenario.Judge(ctx, r.c, plays)
	for _, play := range plays {
		if play.Answer.Unsaved { // the scenario's own judge may not know this rule
			outcome.Violated = schedule.AddNew(outcome.Violated, invariant.AnsweredUnsaved(play.Answer.Status))
		}
	}
	return outcome, err
}

// releaseAll releases every step, waits for the actors, and ends the schedule.
func (r *scheduleRun) releaseAll(ctx context.Context) error {
	r.mu.Lock()
	r.open = true
	r.stage.holding.Store(false)
	for r.resumeNext() {
	}
	for _, a := range r.actors {
		for _, h := range a.held {
			h.release <- h.unreleased
		}
		a.held = nil
	}
	r.mu.Unlock()
	if !r.kept {
		defer r.stage.current.CompareAndSwap(r, nil)
	}
	done := make(chan struct{})
	go func() {
		r.acting.Wait()
		close(done)
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		<-done // the actors end with the same context
		return ctx.Err()
	case <-time.After(stuckAfter):
		return fmt.Errorf("a %s got no %s although Idemstorm held none of its statements", r.stage.words().Attempt, r.stage.words().Answer)
	}
}

// plays returns what the actors did. All of them must have their answer.
func (r *scheduleRun) plays() (out []Play) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range r.actors {
		out = append(out, *a.play)
	}
	return out
}
