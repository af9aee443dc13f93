package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Fault is one way to fail at a step.
type Fault struct {
	Name   string
	Store  schedule.Store // whose steps it strikes; for errors, the default is PostgreSQL, and for other faults all
	Story  string         // what the server sees
	Action wire.Action    // happens to the step
	// Strike makes the system itself fail while the step is held, and Heal repairs it; nil for faults of the connection alone.
	Strike, Heal func(ctx context.Context) error
	// Freeze is called before a late Strike, so that the server cannot act any more when the step is released.
	Freeze func() error
	// Late calls Strike after the database has answered the step. Action withholds that answer.
	Late bool
	// Fatal says that the server does not survive the fault, so that only its durable effects stay.
	Fatal bool
	// AtFirst strikes only the first step, for a fault that lasts through the others.
	AtFirst bool

	inside        bool // it strikes the writes to a store inside the service, which are no steps
	atWork        bool // see AtFirstWork
	work          int  // the step that it then strikes
	atLaterWrites bool // see Deadlocks
	named         bool // see Named

	spares  func(schedule.Step) bool // see Sparing
	repeats int                      // see store.Fault
}

// AtFirstWork returns a fault that strikes only the first step after a delivery, before which no lock is held.
func AtFirstWork(f Fault) Fault {
	f.atWork = true
	return f
}

// Sparing returns a fault that leaves some steps alone.
func Sparing(f Fault, spared func(schedule.Step) bool) Fault {
	f.spares = spared
	return f
}

// possible tells whether a fault can happen at the n-th step: an error is answered only where its store can raise it.
func (f Fault) possible(n int, step schedule.Step) bool {
	switch {
	case f.inside, f.atLaterWrites, f.AtFirst && n > 0, f.atWork && n != f.work, f.spares != nil && f.spares(step):
		return false
	case f.Action.Verb != wire.Fail:
		return f.Store == "" || f.Store == step.Store && step.Writes
	case f.Store != step.Store:
		return false
	}
	step.Uncontested = step.Uncontested && !f.named
	return drivers.CanRaise(f.Action.Code, step)
}

// Named returns a fault that the user has asked for. It also strikes a commit that can lose no conflict.
func Named(f Fault) Fault {
	f.named = true
	return f
}

// stopsStore tells whether the fault takes a store away until it is healed.
func (f Fault) stopsStore() bool { return f.Strike != nil && !f.Fatal }

// lasts is how long a fault keeps the request waiting, unless the server gives up earlier.
func (f Fault) lasts() time.Duration { return f.Action.Delay + f.Action.Hold }

// WireFaults are the faults that end no process: those of the proxy, and a failing write inside the service.
func WireFaults() []Fault {
	faults := []Fault{
		{Name: "cut-before", Story: "the connection breaks; the database never saw the statement", Action: wire.Action{Verb: wire.CutBefore}},
		{Name: "cut-after", Story: "the database has answered, and the connection breaks before the answer arrives", Action: wire.Action{Verb: wire.CutAfter}},
		{Name: "cut-in-flight", Story: "the connection breaks right after the statement was sent; either outcome is legal", Action: wire.Action{Verb: wire.CutInFlight}},
	}
	for _, d := range drivers.All {
		for _, f := range d.Faults {
			faults = append(faults, Fault{Name: f.Name, Store: d.Steps, Story: f.Story, Action: f.Action, repeats: f.Repeats})
		}
	}
	return append(faults, writeFails)
}

// ErrRepeat is how the Judge of a plan with OneByOne asks for the same crash point once more.
var ErrRepeat = errors.New("the crash point must be repeated")

// CrashPlan says what is to fail.
type CrashPlan struct {
	Faults   []Fault
	First    bool                                                   // stops at the first violation; in rounds, at doubled or lost work
	Retry    func(ctx context.Context, c Case, play Play) Play      // after an error of a store, retries once at the same server, which may remember more than the store
	Saved    func(ctx context.Context, c Case) bool                 // whether the work of a key is there; nil if that cannot be told at once
	Settle   func(ctx context.Context, c Case, plays []Play) []Play // after the heal, retries the requests without a final answer
	Judge    func(ctx context.Context, c Case, plays []Play, beside SideEffects) (schedule.Outcome, error)
	Class    func(Attempt) string
	OneByOne bool // each key settles before the next fault: no second server could settle it meanwhile
	Every    bool // a long request gets all its crash points, also after a violation and however long they take
	ByClass  bool // a fault that needs a restart strikes only once between two durable effects
	Progress func(done, of int)

	// Park is called before Settle, with OneByOne and one actor. It may put the key aside, or else returns nil.
	Park func(ctx context.Context, c Case, plays []Play, beside SideEffects) ([]Play, *Parked)
	// Refresh is called when a request has twice left out the step of a point, and a durable effect with it. It may be nil.
	Refresh func(context.Context) error
	// Fill is the time in all after which the last round of a long request ends; default two minutes.
	Fill time.Duration
	// Starting has no effect: each kill waits for its start.
	Starting func() bool
	// Sample ends the last round after half of Fill, if it could not be completed within Fill.
	Sample bool
	// Claim says whether to run a point, whose name is the same in each start of the service. nil runs all.
	Claim func(point string) bool

	afterLines   func([]Play) // see WithLinesOfQuestions
	pastFindings bool         // see PastFindings
	kills        ChooseKills  // see WithInnerKills
	owner        string       // see OfJob
	onlyFirst    bool         // set by FirstPoints
	done         []string     // names of points that have run

	// SlowFirst begins with the points that keep a request waiting.
	SlowFirst bool
	// Short, with ByClass, breaks a connection only once between two durable effects. Each step still gets an error.
	Short bool
}

// Crash injects every fault at every step of a scenario's first actor, each time under a new key. The other actors, if there are any, are
// duplicates: each has sent its first statement when the fault is injected. When ctx ends, the point under way has a few more seconds, and the
// result says how many were left out.
func (s *Stage) Crash(ctx context.Context, scenario Scenario, plan CrashPlan) (schedule.CrashResult, error) {
	c := crash{stage: s, scenario: scenario, plan: plan, refused: map[int]bool{}}
	c.result = schedule.CrashResult{Name: scenario.Name, Actors: scenario.Names()}
	s.acting.Store(nil)
	began := time.Now()
	run := c.all
	if slow := s.Long() || s.FollowsWork(); slow || plan.ByClass {
		run, c.inRounds, c.plan.Every, c.fills = c.byClass, true, plan.Every || !slow, !plan.Every
	}
	err := run(ctx)
	if err == nil {
		err = c.finishParked(ctx)
	}
	if err == nil {
		err = c.inside(ctx)
	}
	if err != nil && ctx.Err() != nil && errors.Is(linger.Overdue(ctx), linger.ErrOverdue) {
		err = nil
		c.open(fmt.Sprintf("the exploration was stopped in the middle of a crash point, after %d others", len(c.result.Points)))
	}
	slices.SortStableFunc(c.result.Points, func(a, b schedule.CrashPoint) int { return a.Step - b.Step })
	c.result.Took = time.Since(began)
	if err == nil {
		c.addSourceLines(ctx)
		c.addLinesOfWrites(ctx)
	}
	return c.result, err
}

type crash struct {
	stage    *Stage
	scenario Scenario
	plan     CrashPlan
	named    []namedStep     // the steps that faults strike
	known    map[string]bool // the names of all that came without a fault
	inRounds bool            // see byClass
	fills    bool            // the last round only fills the time that is left
	points   int             // how many there are to test
	refused  map[int]bool    // the steps after whose failure a request was refused, and late steps were looked for

	parked  []parkedPoint  // the oldest first
	again   []plannedPoint // were parked, and must run once more
	longest time.Duration  // that a point took beside parked keys

	mu     sync.Mutex // guards result
	result schedule.CrashResult
}

// claims reports whether a point is for this stage to run.
func (c *crash) claims(p plannedPoint) bool {
	return c.plan.Claim == nil || c.plan.Claim(c.nameOf(p))
}

func (c *crash) nameOf(p plannedPoint) string {
	return c.plan.owner + p.fault.Name + " " + c.named[p.step].name
}

// OfJob returns a plan whose points have other names than those of the request, and of other jobs.
func OfJob(p CrashPlan, job *Job) CrashPlan {
	p.owner = job.ID() + " "
	return p
}

// noteNoSteps leaves the result open, unless the service has a store inside itself, whose statements are no steps.
func (c *crash) noteNoSteps() {
	if !c.stage.hasEmbedded() {
		c.open("the request was answered without a statement, so there is no step to fail at")
	}
}

// settling bounds how many keys settle at once while the next fault is injected.
const settling = 4

// all tests one point after the other. Keys settle in the background, on a server that is never hit, if there is one. A fault of the system itself
// waits for its key.
func (c *crash) all(stopped context.Context) error {
	ctx, end := linger.Past(stopped)
	defer end()
	if err := c.nameSteps(ctx); err != nil {
		return err
	}
	steps := c.result.Steps
	for _, fault := range c.plan.Faults {
		for n, step := range steps {
			if fault.possible(n, step) && !c.isDone(plannedPoint{fault: fault, step: n}) {
				c.points++
			}
		}
	}
	struck := 0
	for _, fault := range c.plan.Faults {
		var group errgroup.Group
		group.SetLimit(settling)
		for n, step := range steps {
			if !fault.possible(n, step) || c.isDone(plannedPoint{fault: fault, step: n}) {
				continue
			}
			if stopped.Err() != nil {
				c.open(fmt.Sprintf("the exploration was stopped after %d of %d crash points", struck, c.points))
				return group.Wait()
			}
			struck++
			err := c.strike(ctx, plannedPoint{fault: fault, step: n}, &group)
			if err != nil || c.plan.First {
				err = errors.Join(err, group.Wait())
			}
			if err != nil {
				return fmt.Errorf("%s at step %d: %w", fault.Name, n+1, err)
			}
			if c.plan.First && c.result.Violating > 0 {
				return nil
			}
		}
		if err := group.Wait(); err != nil {
			return err
		}
	}
	return nil
}

// first waits for the next moment and finds the first actor's step; nil when it is done.
func (r *scheduleRun) first(ctx context.Context) (*schedule.Step, Moment, error) {
	m, err := r.Settle(ctx)
	if err != nil {
		return nil, m, err
	}
	if r.stage.Long() {
		m.Held = heldBy(m, 0)
	}
	for i := range m.Held {
		if m.Held[i].Actor == 0 {
			return &m.Held[i], m, nil
		}
	}
	return nil, m, nil
}

// pointReplays is how often a point may run again: after the end of parking, and to confirm its finding.
const pointReplays = 4

// point injects a fault at its step, heals it, and judges the key, in group where nothing has to wait for that.
func (c *crash) point(ctx context.Context, p plannedPoint, group *errgroup.Group) error {
	n, fault, without, missed := p.step, p.fault, 0, 0
	for range pointTries + pointReplays {
		r, err := c.stage.begin(ctx, c.scenario)
		if err != nil {
			return err
		}
		event := func(phase string) history.Event { return r.faultEvent(fault, phase) }
		step, instead, err := c.reach(ctx, r, n)
		if step != nil && fault.Fatal && c.stage.after > 0 { // an answer that does not wait for the step gets out first
			r.answeredWithin(ctx, min(c.stage.after, actsWithin))
		}
		began, struck, done := event(history.FaultBegan), false, r.hasSucceeded()
		c.stage.stores.Faults.Begin()
		if step != nil {
			struck, err = c.inject(ctx, r, *step, fault)
		}
		var late *lateStep
		if err == nil && struck && fault.Action.Verb == wire.Fail && len(r.actors) == 1 && !c.refused[n] && !done {
			late, err = r.keepLate(ctx)
		}
		var healing history.Event
		heal := sync.OnceValue(func() error {
			if healing = event(history.FaultHealing); fault.Heal == nil {
				return nil
			}
			return fault.Heal(ctx)
		})
		released := r.releaseDuring(ctx, err == nil && struck && fault.stopsStore(), heal)
		if c.stage.stores.Faults.End(); err != nil || released != nil {
			return errors.Join(err, released)
		}
		if !struck {
			if without+missed == pointTries {
				break
			}
			if c.didWithout(instead) {
				without++
			} else if missed++; missed == 2 && c.plan.Refresh != nil {
				if err := c.plan.Refresh(ctx); err != nil {
					return err
				}
			}
			continue
		}
		if err := heal(); err != nil {
			return fmt.Errorf("heal %s: %w", fault.Name, err)
		}
		events := []history.Event{began, healing, event(history.FaultHealed)}
		plays := r.plays()
		if fault.Action.Verb == wire.Fail {
			c.refused[n] = c.refused[n] || !contract.Success(plays[0].Answer.Status)
			plays[0] = c.plan.Retry(ctx, r.c, plays[0])
		}
		point := schedule.CrashPoint{Step: n + 1, Kind: step.Kind, SQL: step.SQL, Fault: fault.Name, Story: fault.Story}
		point = schedule.WithName(point, c.nameOf(p))
		if usual := c.named[n]; usual.Form != step.Form { // a report names each step in one way
			point.SQL = usual.SQL
		}
		if late != nil {
			late.release(ctx)
			point.Late = schedule.OneLine(late.held.step.SQL)
		}
		if c.plan.Park != nil && c.plan.OneByOne && len(plays) == 1 {
			var parked *Parked
			if plays, parked = c.plan.Park(ctx, r.c, plays, SideEffects{Events: events}); parked != nil {
				c.parked = append(c.parked, parkedPoint{parked, p, point})
				return nil
			}
		}
		judge := func() error { return c.judge(ctx, r.c, plays, events, point) }
		if fault.Strike != nil || c.plan.OneByOne {
			if err := judge(); !errors.Is(err, ErrRepeat) {
				return err
			}
			if err := c.resumeAll(ctx); err != nil { // they may have caused the difference
				return err
			}
			continue
		}
		group.Go(judge)
		return nil
	}
	c.noteMissed(p, without > pointTries/2)
	return nil
}

// consumerOutage is how long a store stays down for a delivery that does not end. Kafka has no way to give a record
// back, so its consumers try again in place.
const consumerOutage = 2 * time.Second

// releaseDuring is releaseAll. If a store is down and the actors wait for it, it calls heal.
func (r *scheduleRun) releaseDuring(ctx context.Context, down bool, heal func() error) error {
	if !down {
		return r.releaseAll(ctx)
	}
	outage := stuckAfter / 2
	if r.stage.opts.Consumer {
		outage = consumerOutage
	}
	released := make(chan error, 1)
	go func() { released <- r.releaseAll(ctx) }()
	select {
	case err := <-released:
		return err
	case <-time.After(outage):
		return errors.Join(heal(), <-released)
	}
}

// inject lets a fault happen at a held step. It reports false if the actor has given up that step before.
func (c *crash) inject(ctx context.Context, r *scheduleRun, step schedule.Step, fault Fault) (bool, error) {
	if fault.Strike == nil {
		r.mu.Lock()
		r.saved = c.plan.Saved
		r.mu.Unlock()
	}
	err := fault.injectAt(ctx, r, step)
	if errors.Is(err, ErrDiverged) && fault.atWork { // its own time-out has failed the step
		return true, nil
	}
	if errors.Is(err, ErrDiverged) && fault.Freeze == nil {
		return false, nil
	}
	return true, err
}

// injectAt lets the fault happen at a held step.
func (f Fault) injectAt(ctx context.Context, r *scheduleRun, step schedule.Step) error {
	if f.Strike != nil && !f.Late {
		// The statement is lost with the process that is killed. The proxy may notice that its client has gone before the schedule ends, or after.
		r.mu.Lock()
		h, err := r.find(step)
		if err == nil {
			h.unreleased = wire.Action{Verb: wire.CutBefore}
		}
		r.mu.Unlock()
		if err != nil {
			return err
		}
		return f.Strike(ctx)
	}
	if f.Freeze != nil {
		if err := f.Freeze(); err != nil {
			return err
		}
	}
	r.strikeRepeats(step, f)
	if err := r.releaseWith(step, f.Action); err != nil || f.Strike == nil {
		return err
	}
	if err := r.awaitEnd(ctx, step); err != nil {
		return err
	}
	return f.Strike(ctx)
}

// awaitEnd waits until a released step has ended in any way.
func (r *scheduleRun) awaitEnd(ctx context.Context, step schedule.Step) error {
	ended := func() bool {
		return !slices.ContainsFunc(r.actors[step.Actor].sent, func(h *heldStep) bool { return stepID(h.step) == stepID(step) })
	}
	if !r.until(ctx, ended) {
		return fmt.Errorf("wait for the end of a step: %w", ctx.Err())
	}
	return nil
}

// judge settles the key of a point, judges it, and adds the point to the result.
func (c *crash) judge(ctx context.Context, cs Case, plays []Play, events []history.Event, point schedule.CrashPoint) error {
	plays = c.plan.Settle(ctx, cs, plays)
	outcome, err := c.plan.Judge(ctx, cs, plays, SideEffects{Events: events})
	if err != nil {
		return fmt.Errorf("judge %s at step %d: %w", point.Fault, point.Step, err)
	}
	c.add(point, plays, outcome)
	return nil
}

// add adds a point that is judged to the result.
func (c *crash) add(point schedule.CrashPoint, plays []Play, outcome schedule.Outcome) {
	c.open(outcome.DescribeFirstViolations(fmt.Sprintf("%s at step %d", point.Fault, point.Step))...)
	sent := plays[0].Sent
	point.Outcome, point.Saw, point.Tries = outcome, plays[0].Answer.Class, len(sent)
	point.Final = c.plan.Class(sent[len(sent)-1])
	c.mu.Lock()
	defer c.mu.Unlock()
	c.result.Points = append(c.result.Points, point)
	if len(outcome.Violated) > 0 {
		c.result.Violating++
	}
	if c.plan.Progress != nil && len(c.result.Points) <= c.points {
		c.plan.Progress(len(c.result.Points), c.points)
	}
}

// open adds reasons why the claim stays open, each once.
func (c *crash) open(why ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.result.Open = schedule.AddNew(c.result.Open, why...)
}
