package stages

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// round has the results of one route for as long as its target file stays the same. Stages may end side by side.
type round struct {
	*plan
	o       Options // with the target of the plan
	setup   *setup
	user    *dialog
	clock   *clock
	on      *resources
	publish func(combined.Result) // takes the result so far

	waitsBeside bool   // time passes for its timers beside the loop
	end         func() // ends the stages that run
	rests       func() // is told of a long wait; may be nil

	mu        sync.Mutex
	turns     []*turn  // by the index of the plan; nil for a stage that is open
	due       []string // the stages that are about to run, or run
	last      int      // the index of the last stage that is needed
	stops     string   // why the later ones are needless
	spared    string   // names one of them that runs all the same
	standIn   []string // the stages that have joined a short test in place of the crash points
	announced []combined.Stage
	shown     *turn // its progress is on the screen
	setback   setback
	err       error // that ends the test
}

// run runs the stages up to a tier that have no result. The others need that of the check.
func (r *round) run(ctx context.Context, tier combined.Tier, width func() int, rests func()) {
	ctx, r.end = context.WithCancel(ctx)
	defer r.end()
	r.rests = rests
	r.runStage(ctx, 0)
	if r.has(0) {
		each(r.open(tier), r.mayBegin, width, 0, func(n int, _ func()) { r.runStage(ctx, n) })
	}
}

// has reports whether the n-th stage has its result.
func (r *round) has(n int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.turns[n].isFinal()
}

// open lists the stages up to a tier that have no result, and notes them as due.
func (r *round) open(tier combined.Tier) (indexes []int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n, stage := range r.stages {
		waitsBeside := stage.Demand == probe.Waits && r.waitsBeside
		if r.turns[n] == nil && tierOf(stage) <= tier && (!waitsBeside || tier == lastWaits) {
			indexes, r.due = append(indexes, n), append(r.due, stage.Name)
		}
	}
	return indexes
}

// mayBegin is false while the n-th stage needs the result of another.
func (r *round) mayBegin(n int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !slices.Contains(r.due, r.stages[n].Follows)
}

func (r *round) needs(n int) bool { return n <= r.last || r.stages[n].Name == r.spared }

// hasOpenStage reports whether a stage is left that would send something. The caller holds the lock.
func (r *round) hasOpenStage(is func(probe.Stage, *turn) bool) bool {
	for n, stage := range r.stages {
		if r.needs(n) && stage.LeftOut == "" && !r.turns[n].isFinal() && is(stage, r.turns[n]) {
			return true
		}
	}
	return false
}

func anyStage(probe.Stage, *turn) bool { return true }

// isDone reports whether no stage is left.
func (r *round) isDone() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.hasOpenStage(anyStage)
}

// runStage runs the n-th stage, unless it has a result or is needless.
func (r *round) runStage(ctx context.Context, n int) {
	stage, t, runs := r.begin(ctx, n)
	if runs {
		t.take(t.ctx, stage, r.plan, r.o, &r.on.shortcuts)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.due = slices.DeleteFunc(r.due, func(name string) bool { return name == stage.Name })
	if t != nil {
		r.conclude(ctx, t)
	}
}

// begin gives the n-th stage its turn; nil if it gets none. A turn that does not run says why.
func (r *round) begin(ctx context.Context, n int) (_ probe.Stage, _ *turn, runs bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	stage := r.stages[n]
	if r.turns[n] != nil || !r.needs(n) || r.setback.exists() {
		return stage, nil, false
	}
	if n == 0 {
		if r.turns[0] = r.finished.takeCheck(); r.turns[0] != nil {
			return stage, r.turns[0], false
		}
	}
	t := &turn{index: n, show: &heldProgress{}}
	t.Name, t.StageName, r.turns[n] = stage.Name, stage.Name, t
	switch {
	case stage.LeftOut != "":
		t.NotRun, t.LeftOut, t.Skipped = stage.LeftOut, true, stage.Skipped
	case stage.HasResult():
	case ctx.Err() != nil:
		t.NotRun = interrupted
	case r.followsFailure(stage):
		t.NotRun = "the test has failed; --all goes on"
	case time.Until(r.shared.Deadline) <= 0:
		t.NotRun, t.OutOfTime = "the time was over", true
	}
	if t.NotRun != "" {
		return stage, t, false
	}
	t.ctx, t.cancel = context.WithCancelCause(ctx)
	t.Progress, t.Covered, t.Last, t.Rests = t.show, r.covers(stage.CoveredBy), r.haveAllBegun, r.rests
	t.HasFailed = r.hasFailed(func(*turn) bool { return true })
	r.showNext()
	return stage, t, true
}

// showNext puts the first stage that runs on the screen, unless one is there.
func (r *round) showNext() {
	at := slices.IndexFunc(r.turns, (*turn).runs)
	if at >= 0 && !r.shown.runs() && r.o.Progress != nil {
		r.shown = r.turns[at]
		r.shown.show.showOn(r.o.Progress(r.shown.StageName))
	}
}

func (r *round) hasFailed(is func(*turn) bool) bool {
	return slices.ContainsFunc(r.turns, func(t *turn) bool { return t.isFinal() && t.exit == verdict.ExitViolated && is(t) })
}

// followsFailure reports whether a stage stands in for crash points that have failed. It would wait for the same fault again.
func (r *round) followsFailure(stage probe.Stage) bool {
	isCrashes := func(t *turn) bool { return combined.Whole(t.StageName) == probe.CrashPoints }
	return !r.o.All && slices.Contains(r.standIn, stage.Name) && r.hasFailed(isCrashes)
}

// covers reports whether the stage of a name has passed, or still can.
func (r *round) covers(name string) bool {
	n := r.indexOf(name)
	return n >= 0 && (!r.turns[n].isFinal() || r.turns[n].exit == verdict.ExitHeld)
}

// haveAllBegun reports whether no stage will need a testbed any more.
func (r *round) haveAllBegun() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.setup.route == nil && !r.hasOpenStage(func(s probe.Stage, t *turn) bool { return t == nil && s.Demand != probe.Waits })
}

// result has the final results so far. With another stage, it cannot pass. No stage may end meanwhile.
func (r *round) result() combined.Result {
	of := r.o.Target
	result := combined.Result{
		Name: of.Name, Target: r.o.File, Accept: of.Accept, Declined: of.Untested, Consumer: of.Consumes(), Network: unnamed.Network(of),
		Request: titleOf(of) + bodyOf(of), Depth: r.o.depth(), Budget: r.clock.budget(), Took: r.clock.took(),
	}
	for n, planned := range r.stages {
		s := combined.Stage{Name: planned.Name, NotRun: cmp.Or(planned.LeftOut, interrupted), LeftOut: planned.LeftOut != "", Skipped: planned.Skipped}
		if !r.needs(n) {
			s.NotRun = cmp.Or(planned.LeftOut, r.stops)
		}
		if turn := r.turns[n]; turn.isFinal() {
			s = turn.Stage
		}
		s = r.finished.orFinding(s, of.Accept)
		s.Tier = tierOf(planned)
		result.Stages = append(result.Stages, s)
	}
	if check := &result.Stages[0]; check.Fits && result.Depth != "" {
		check.Execution = r.shared.Execution(r.known.Snapshot(), len(check.Repeats) > 0)
	}
	return result
}
