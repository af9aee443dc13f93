package stages

import (
	"cmp"
	"context"
	"errors"
	"math"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/timers"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// routeTest takes one route through the tiers. It begins a new round whenever a repair has changed the plan.
type routeTest struct {
	setup   *setup
	user    *dialog
	clock   *clock
	on      *resources
	timers  *timers.Place         // nil if time passes in the turn of its stage
	publish func(combined.Result) // takes the result so far
	rests   func()                // is told of a long wait; may be nil

	round  *round // nil until the first plan begins to run
	sofar  combined.Result
	err    error // that ends the test
	isOver bool  // no further stage runs
}

// play takes the route to the end of a tier. A stage that asks for a repair stays open until that is made.
func (t *routeTest) play(ctx context.Context, tier combined.Tier, width func() int) {
	defer t.clock.resume()()
	t.setup.plan.shared.Deadline = t.clock.deadline()
	for again := !t.isOver; again && t.hasRound(ctx); again = t.repair(ctx) {
		t.round.run(ctx, tier, width, t.rests)
		t.sofar, t.err = t.round.result(), t.round.err
	}
	if tier != checkAlone {
		t.offerTimers()
	}
}

// finish ends the test of the route.
func (t *routeTest) finish(ctx context.Context) {
	t.play(ctx, lastWaits, func() int { return 1 })
	t.isOver = true
	t.setup.saveWait()
}

// hasRound begins a round if the plan is new. It reports whether the stages can run.
func (t *routeTest) hasRound(ctx context.Context) bool {
	s := t.setup
	if t.round != nil && t.round.plan == s.plan {
		return true
	}
	t.clock.without(func() { t.err = t.on.installServers(ctx, s.o) })
	if t.err != nil {
		t.sofar, t.isOver = s.notBegun(t.err), true
		return false
	}
	userdata.LoginsOf(s.o.Target).Follow()
	s.source = sourceOf(s.o)
	t.share(ctx, s.plan)
	t.round = &round{
		plan: s.plan, o: s.o, setup: s, user: t.user, clock: t.clock, on: t.on, publish: t.publish,
		waitsBeside: t.timers != nil, turns: make([]*turn, len(s.plan.stages)), last: math.MaxInt,
	}
	t.publish(t.round.result())
	return true
}

// share gives the stages their pool, their time, and the way to the user.
func (t *routeTest) share(ctx context.Context, p *plan) {
	s := p.shared
	s.Pool, s.Deadline = cmp.Or(s.Pool, t.on.pool.For(t.setup.route.recorded())), t.clock.deadline()
	s.Route.Timers = t.timers
	s.Tell, s.MayRepair = t.setup.tellOfRoute, t.setup.mayRepair
	s.WantsAnswer, s.Show, s.SetupFailed = t.user.wantsAnswer, t.user.show, t.user.failureListener(ctx)
	s.Searches, s.Explores = p.indexOf(probe.Explore) >= 0, p.explores()
}

// repair follows the open stages of a tier, and reports whether it has made a repair after which they go on.
func (t *routeTest) repair(ctx context.Context) (again bool) {
	r := t.round
	s := r.setback
	r.setback = setback{}
	if s.replans() {
		t.setup.saveWait()
	}
	if s.replans() && t.setup.route == nil && r.finished.inPlace == nil { // otherwise the next route or round can have the testbeds
		t.err = errors.Join(t.err, r.shared.Pool.Empty(ctx))
	}
	again = s.exists() && ctx.Err() == nil
	switch lacks := s.lacks || s.Repairs != nil; {
	case lacks && ctx.Err() != nil:
		t.err = errors.Join(t.err, t.setup.addLacks(s.Repairs))
	case ctx.Err() != nil:
	case s.Offers:
		t.clock.without(func() { t.err = t.user.offerWorkers(ctx, s.Repairs) })
	case lacks: // the lack may have caused the error
		t.err = t.setup.addLacks(s.Repairs)
	case len(s.questions) > 0:
		t.setup.showSummary(ctx)
		t.clock.without(func() { t.err = t.user.ask(ctx, s.questions) })
	case r.last == 0 && !s.Anew:
		t.clock.without(func() { again, t.err = t.user.offerAfterCheck(ctx, t.sofar, t.err) })
	}
	again = again && t.err == nil
	t.isOver = !again && (s.replans() || r.last == 0)
	return again
}

// offerTimers follows each tier. A route that needs no wait leaves its place.
func (t *routeTest) offerTimers() {
	isTimers := func(s probe.Stage, _ *turn) bool { return s.Name == probe.Timers }
	switch r := t.round; {
	case t.timers == nil:
	case t.isOver, !r.hasOpenStage(isTimers):
		t.timers.Leave()
	default:
		r.shared.OfferTimers(r.known.Snapshot(), filepath.Join(r.o.Out, probe.Timers))
	}
}
