package measure

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file measures how late the work of a request comes.

// Suspicion is what the first controls suggest about late work.
type Suspicion struct {
	Promised  bool // an answer has said that its work comes later
	Thorough  bool // the idle service is watched, also if nothing suggests late work
	MayBeIdle bool // if the route changes nothing, it needs no verdict
	Orphaned  bool // a job has failed, and may have come after a rewind

	// Fresh returns an operation under a new key.
	Fresh func() operation.Operation
}

// LateWork is what FindLateWork has seen.
type LateWork struct {
	Watched bool // it has had a reason to watch, and has added its rests to the controls
	Found   bool // work has come after an answer
	Silent  bool // the idle service has sent nothing

	// Later operations need these to wait long enough.
	Timing wait.Timing
	Waits  operation.Waits
}

// FindLateWork follows the first controls. If they show anything unusual, it finds out what changes without a
// request, and what changes late. The caller adds the result to its runner.
func FindLateWork(ctx context.Context, r operation.Runner, s Suspicion) (seen LateWork) {
	o, t := r.Observer(), r.Testbed().Target
	hasSent := testbed.HasSent(r.Testbed())
	_ = service.Pause(ctx, service.Promptly) // the caller asks ctx
	tail := r.EndWindow(ctx)
	stayedSilent := r.Waits().Silent && !hasSent()
	before := o.Model()
	lacksWork := len(before.Controls().Missing) > 0
	// Without evidence, nothing else would show that a worker is still to act.
	awaited := len(t.Evidence.Sources()) == 0 && !r.Traits().WorksLate && (s.Promised || len(r.Testbed().Companions) > 0 || lacksWork)
	if before.Quiet(tail) && !before.NeedsCare() && !awaited && !s.Thorough && !s.Orphaned {
		return seen
	}
	var rests []effect.Window
	silent := stayedSilent && before.Quiet(tail) && !awaited && !s.Orphaned
	if silent { // the watch after the first answer was the rest
		rests = []effect.Window{{Kind: effect.Late, End: tail.End}}
		o.AddControl(rests[0])
	} else {
		rests, silent = Idle(ctx, r, operation.Result{})
	}
	late := !o.Model().Quiet(rests[0]) || !o.Model().Quiet(tail)
	awaited = awaited && !r.Testbed().FeedsItself()
	hasWorker := service.CalledCompanions(r.Testbed()) < len(t.Companions)
	expected := awaited && !late && (s.Promised || hasWorker || lacksWork)
	isIdle := s.MayBeIdle && !late && o.Model().ChangesNothing()
	if isIdle && asksAboutLateWrite(ctx, r, before, s.Fresh) {
		return LateWork{}
	}
	if !r.Traits().Lags && (s.Thorough && !t.Running() || expected && s.Promised) {
		waits := expected && !r.Waits().NothingFollows && !isIdle // an idle route has had that wait
		lag := measureLag(ctx, r, s.Fresh, before, rests, waits)
		late = late || lag > 0
		if lag > wait.Tick/2 { // earlier work is awaited in any case
			seen.Waits = operation.WaitsFor(t, service.Lateness(lag))
		}
		seen.Waits.AwaitedLatest = expected
	}
	watched := "a second"
	if seen.Waits.AwaitedLatest || r.Waits().AwaitedLatest { // an earlier stage may have had that wait
		watched = wait.Latest.String()
	}
	if awaited && !late {
		o.NotChecked("work that comes more than " + watched + " after its " + t.Words().Answer + "; effects_within says how long to wait for it")
	}
	// A queue shows the end of its jobs, but not a relay that has yet to queue one. The queue's own records do not count.
	counts := func(c effect.Change) bool {
		return !r.Testbed().FeedsItself() || !before.Quiet(effect.Window{Changes: []effect.Change{c}})
	}
	mayPoll := !silent && !r.Traits().JobsWait
	late = late || s.Orphaned || mayPoll && hasSlipped(o.Facts().Controls, r.Traits().Exclusive, counts)
	if late { // a worker that polls may have been early by chance
		seen.Timing.Lag = wait.Tick + service.Promptly
		if s.Thorough && mayPoll && !s.Orphaned && !t.Running() && seen.Waits.Effects == 0 && r.Traits().Timing.Lag < wait.Tick {
			seen.Timing.Lag = pollingLag(ctx, r, s.Fresh)
		}
	}
	seen.Timing.HiddenWorker = awaited && hasWorker && (!late || seen.Timing.Lag > wait.Tick)
	seen.Watched, seen.Found, seen.Silent = true, late, silent
	return seen
}

// measureLag follows the rests after the first controls, which before has classified. It returns how long after
// an answer work has come, or 0. With expected, it also waits for work that the rests have not shown.
func measureLag(
	ctx context.Context, r operation.Runner, fresh func() operation.Operation, before *effect.Model, rests []effect.Window, expected bool,
) time.Duration {
	isBusy := func(w effect.Window) bool { return !before.Quiet(w) }
	within, silence := wait.Latest, wait.Latest // only a long silence tells such work from a timer that fires seldom
	switch {
	case slices.ContainsFunc(rests[1:], isBusy):
		if lastChange(ctx, r, before, 2*wait.Tick, 0) > 0 { // it goes on, so it is the work of a timer
			return 0
		}
	case isBusy(rests[0]): // the other rests were that silence
		within, silence = 2*wait.Tick, wait.Tick
	case !expected || lastChange(ctx, r, before, wait.Latest-wait.Tick, wait.Tick) == 0:
		return 0
	}
	// The second request follows the work of the first at once. So it waits longest if a worker polls.
	late := time.Duration(0)
	for _, then := range []time.Duration{0, silence} {
		_, err := r.Run(ctx, fresh().As(operation.WarmUp))
		if err != nil { // the next control says why
			return 0
		}
		_ = service.Pause(ctx, wait.Moment) // ctx is asked below
		r.EndWindow(ctx)
		took := lastChange(ctx, r, before, within, then)
		r.Await(ctx, wait.NoLonger())
		if took == 0 || took > within || ctx.Err() != nil {
			return 0
		}
		late = max(late, took)
	}
	r.Observer().Update(func(f *effect.Facts) {
		for i := len(f.Controls) - len(rests); i < len(f.Controls); i++ {
			f.Controls[i].Kind = effect.Late
		}
	})
	return late
}

// lastChange is wait.ForLastChange for the changes that a model does not explain.
func lastChange(ctx context.Context, r operation.Runner, m *effect.Model, first, then time.Duration) time.Duration {
	return wait.ForLastChange(ctx, func() bool { return !m.Quiet(r.EndWindow(ctx)) }, first, then)
}
