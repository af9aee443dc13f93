package operation

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
)

// This file measures how late the work of a request comes.

// watchReference gives the work of a first operation its time, and notes how late the last of it came.
func (r *Runner) watchReference(ctx context.Context, sent Sent) {
	r.AwaitQueues(ctx)
	early := r.Changes(ctx)
	worked := sent.Grew(early)
	end := tracker.End{AtLeast: r.WorkWithin(), Changed: func() bool { return sent.Grew(r.Changes(ctx)) }}
	if sent.Promised && !r.bed.FeedsItself() && !r.AwaitsEffects() {
		end.First = latest
	}
	seen, err := end.Await(ctx) // End asks ctx
	if seen.Last > 0 {
		r.measured = seen.Last
	}
	if seen.Last > 0 && r.bed.FeedsItself() && r.bed.Attached().Jobs.Losing() == "" {
		r.measured = max(r.measured, tick) // the queues were empty, so a relay feeds them; it may have been early by chance
	}
	if end.First > 0 {
		same := len(r.Changes(ctx).Changes) == len(early.Changes)
		r.waits.NothingFollows = err == nil && worked && same
	}
}

// Suspicion is what the first controls suggest about late work.
type Suspicion struct {
	Promised  bool // an answer has said that its work comes later
	Thorough  bool // the idle service is watched, also if nothing suggests late work
	MayBeIdle bool // if the route changes nothing, it needs no verdict
	Orphaned  bool // a job has failed, and may have come after a rewind

	// Fresh returns an operation under a new key.
	Fresh func() Operation
}

// LateWork is what MeasureLateWork has seen.
type LateWork struct {
	Watched bool // it has had a reason to watch, and has added its rests to the controls
	Found   bool // work has come after an answer
	Silent  bool // the idle service has sent nothing
}

// MeasureLateWork follows the first controls. If they show anything unusual, it finds out what changes without a
// request, and what changes late. All later operations wait for that.
func (r *Runner) MeasureLateWork(ctx context.Context, s Suspicion) (seen LateWork) {
	o, t := r.observer, r.bed.Target
	_ = service.Pause(ctx, service.Promptly) // the caller asks ctx
	tail := r.take(ctx, effect.Tested)
	before := o.Model()
	lacksWork := len(before.Controls().Missing) > 0
	// Without evidence, nothing else would show that a worker is still to act.
	awaited := len(t.Evidence.Sources()) == 0 && !r.WorksLate() && (s.Promised || len(r.bed.Companions) > 0 || lacksWork)
	if before.Quiet(tail) && !before.NeedsCare() && !awaited && !s.Thorough && !s.Orphaned {
		return seen
	}
	rests, silent := r.Idle(ctx, Result{})
	late := !o.Model().Quiet(rests[0]) || !o.Model().Quiet(tail)
	awaited = awaited && !r.bed.FeedsItself()
	hasWorker := service.CalledCompanions(r.bed) < len(t.Companions)
	expected := awaited && !late && (s.Promised || hasWorker || lacksWork)
	if s.MayBeIdle && !late && !slices.ContainsFunc(o.Facts().Controls, hasChanges) && r.asksAboutLateWrite(ctx, before, s.Fresh) {
		return LateWork{}
	}
	watched := "a second"
	if !r.Lags() && (s.Thorough && !t.Running() || expected && s.Promised) {
		waits := expected && !r.waits.NothingFollows
		late = r.findLateWork(ctx, s.Fresh, before, rests, waits) || late
		if expected {
			watched = latest.String()
		}
	}
	if awaited && !late {
		o.NotChecked("work that comes more than " + watched + " after its " + t.Words().Answer + "; effects_within says how long to wait for it")
	}
	mayPoll := !silent && !r.holdsJobs() && !r.bed.FeedsItself() // and nothing shows the end of its work
	late = late || s.Orphaned || mayPoll && hasSlipped(o.Facts().Controls)
	if late { // a worker that polls may have been early by chance
		r.measured = max(r.measured, tick+service.Promptly)
	}
	r.hiddenWorker = awaited && hasWorker
	return LateWork{Watched: true, Found: late, Silent: silent}
}

func hasChanges(w effect.Window) bool { return len(w.Changes) > 0 }

// findLateWork follows the rests after the first controls, which before has classified. It reports whether it has seen
// work come after an answer. With expected, it also waits for work that the rests have not shown.
func (r *Runner) findLateWork(ctx context.Context, fresh func() Operation, before *effect.Model, rests []effect.Window, expected bool) bool {
	isBusy := func(w effect.Window) bool { return !before.Quiet(w) }
	within, silence := latest, latest // only a long silence tells such work from a timer that fires seldom
	switch {
	case slices.ContainsFunc(rests[1:], isBusy):
		if r.lastChange(ctx, before, 2*tick, 0) > 0 { // it goes on, so it is the work of a timer
			return false
		}
	case isBusy(rests[0]): // the other rests were that silence
		within, silence = 2*tick, tick
	case !expected || r.lastChange(ctx, before, latest-tick, tick) == 0:
		return false
	}
	// The second request follows the work of the first at once. So it waits longest if a worker polls.
	late := time.Duration(0)
	for _, then := range []time.Duration{0, silence} {
		if _, err := r.sendPlain(ctx, fresh()); err != nil { // the next control says why
			return false
		}
		_ = service.Pause(ctx, moment) // ctx is asked below
		r.take(ctx, effect.Tested)
		took := r.lastChange(ctx, before, within, then)
		r.enter(finished)
		if took == 0 || took > within || ctx.Err() != nil {
			return false
		}
		late = max(late, took)
	}
	r.observer.Update(func(f *effect.Facts) {
		for i := len(f.Controls) - len(rests); i < len(f.Controls); i++ {
			f.Controls[i].Kind = effect.Late
		}
	})
	if late > tick/2 { // earlier work is awaited in any case
		r.awaitFromNowOn(late)
	}
	return true
}

// lastChange waits some time for a change that a model does not explain, and then until there has been none for another
// time. It returns when the last one came; 0 for none. It gives up at a change after the first time.
func (r *Runner) lastChange(ctx context.Context, m *effect.Model, first, then time.Duration) time.Duration {
	changed := func() bool { return !m.Quiet(r.take(ctx, effect.Tested)) }
	seen, _ := tracker.End{Changed: changed, First: first, Quiet: then, AtMost: first}.Await(ctx) // the caller asks ctx
	return seen.Last
}

// hasSlipped reports whether some work of a fresh request has fallen into the next control: its own window lacks a
// kind of change that both the next one and another fresh request show.
func hasSlipped(controls []effect.Window) bool {
	for i := 1; i < len(controls); i++ {
		for _, c := range controls[i].Changes {
			shows := func(w effect.Window) bool {
				return w.Kind == effect.Fresh && slices.ContainsFunc(w.Changes, func(d effect.Change) bool {
					return d.Table == c.Table && (d.Old == nil) == (c.Old == nil) && (d.New == nil) == (c.New == nil)
				})
			}
			others := slices.Concat(controls[:i], controls[i+1:])
			if before := controls[i-1]; before.Kind == effect.Fresh && !shows(before) && slices.ContainsFunc(others, shows) {
				return true
			}
		}
	}
	return false
}
