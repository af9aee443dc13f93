package stages

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// runner gives the stages their turns as its scheduler says, and repeats those whose results need a confirmation. One
// goroutine uses it.
type runner struct {
	*scheduler
	run       func(context.Context, probe.Stage, *turn)
	watch     func(*turn) // shows the progress of the stage that is awaited
	announce  func(*turn) // takes the final result of a stage that ends before the awaited one
	openAhead func(ctx context.Context, testbeds int)
	pool      *pool.Pool
	known     *calibration.Collector
	deadline  time.Time
	over      <-chan struct{} // see ending; may be nil

	waiting    <-chan int       // takes waitsPerStart from the check, if it is above 0
	long       <-chan time.Time // the test has explored for long
	longSearch <-chan time.Time // the same, for a service that is worth another testbed only beside a search
	wakes      chan struct{}    // a search is past its first orders; with room for one
	endings    chan *turn

	turns            []*turn     // by the index of the plan; nil until a stage begins
	isWide, allBegun atomic.Bool // for the stages to read
	err              error       // of closing testbeds
}

func newRunner(s *scheduler) *runner {
	return &runner{
		scheduler: s, known: new(calibration.Collector), turns: make([]*turn, len(s.plan)),
		wakes: make(chan struct{}, 1), endings: make(chan *turn),
	}
}

// result waits for the final result of the i-th stage, and begins others meanwhile.
func (r *runner) result(ctx context.Context, i int) (t *turn, announced bool) {
	if t = r.await(ctx, i); t.final {
		return t, true
	}
	if r.waiting = nil; t.startTook > 0 {
		r.startsSlowly = !startsQuickly(t.startTook)
	}
	if r.widens && !t.computes && startsQuickly(t.startTook) {
		r.long, r.more = time.After(longTest), t.more
	} else if r.widens && t.startTook > 0 {
		r.longSearch = time.After(max(longTest, 2*t.startTook))
	}
	if t.Outside { // no result counts that another stage has got from that store
		r.stop()
		clear(r.turns[i+1:])
		clear(r.states[i+1:])
		r.takeTurns()
	}
	if t.NotRun == "" && ctx.Err() == nil && needsRepeat(t, r.finals()) {
		t = r.repeat(ctx, i)
	}
	if t.premature {
		r.crashFirst()
	}
	r.turns[i], r.states[i], t.final = t, t.state(), true
	return t, false
}

// await returns when the i-th stage has ended.
func (r *runner) await(ctx context.Context, i int) *turn {
	for watched := false; ; {
		for n, found := r.next(i); found; n, found = r.next(i) {
			r.begin(ctx, n, false)
		}
		if r.states[i].ended() {
			return r.turns[i]
		}
		if !watched && r.states[i].runs() {
			watched = true
			r.watch(r.turns[i])
		}
		r.announceAfter(i)
		select {
		case t := <-r.endings:
			r.end(t)
		case waits := <-r.waiting:
			r.waiting = nil
			r.overlapWaits(waits)
			r.openAhead(ctx, r.firstSenders())
		case <-r.long:
			r.widen()
		case <-r.longSearch:
			if r.pending(probe.Searches, len(r.plan)) { // it has found most of what it can find
				r.widen()
			} else if r.explores() {
				r.long = time.After(longTest)
			}
		case <-r.wakes:
			r.noteUnderWay()
		}
		r.isWide.Store(r.wide)
	}
}

func (r *runner) noteUnderWay() {
	for n, t := range r.turns {
		if r.states[n] == running && t.underWay.Load() {
			r.states[n] = underWay
		}
	}
	if r.more > 0 {
		r.widen()
	}
}

// announceAfter hands out the results after the i-th that need no confirmation. None counts before that of the check.
func (r *runner) announceAfter(i int) {
	if r.plan[i].Demand == probe.Checks {
		return
	}
	for n := i + 1; n < len(r.plan); n++ {
		if t := r.turns[n]; r.states[n].ended() && !t.final && t.NotRun == "" && !t.Outside && !needsRepeat(t, r.finals()) {
			t.final = true
			r.announce(t)
		}
	}
}

func (r *runner) finals() []*turn {
	return slices.DeleteFunc(slices.Clone(r.turns), func(t *turn) bool { return t == nil || !t.final })
}

// repeat runs the i-th stage alone, on a new testbed and with controls of its own.
func (r *runner) repeat(ctx context.Context, i int) *turn {
	first := r.turns[i]
	if first.IsOfLoad() && first.endsTest && !r.all { // the test will probably end
		r.stop()
	}
	for r.announceAfter(i); r.running() > 0; r.announceAfter(i) {
		r.end(<-r.endings)
	}
	r.err = errors.Join(r.err, r.pool.Empty(ctx))
	again := r.begin(ctx, i, true)
	if !r.states[i].runs() {
		return withoutRepeat(first)
	}
	r.watch(again)
	r.end(<-r.endings)
	switch {
	case again.NotRun == hasFailed:
		return withoutRepeat(first)
	case again.exit != verdict.ExitHeld:
	case first.Reused:
		r.misled++
	default:
		r.takeTurns()
	}
	return confirm(first, again)
}

// begin gives the n-th stage a turn. One that cannot run has ended at once.
func (r *runner) begin(ctx context.Context, n int, alone bool) *turn {
	stage := r.plan[n]
	t := &turn{index: n, show: &heldProgress{}}
	t.Name, t.StageName = stage.Name, stage.Name
	t.Progress, t.Covered, t.Last = t.show, r.covers(stage.CoveredBy), r.allBegun.Load
	t.Wide = func() bool { return t.waits > 0 || !alone && r.isWide.Load() }
	t.UnderWay = sync.OnceFunc(func() {
		t.underWay.Store(true)
		select {
		case r.wakes <- struct{}{}:
		default: // the runner is about to look
		}
	})
	if !alone {
		t.MayShare, t.waits = r.shares(), r.waits
	}
	r.turns[n], r.states[n] = t, running
	r.allBegun.Store(r.haveAllBegun())
	switch {
	case stage.LeftOut != "":
		t.NotRun, t.LeftOut, t.Skipped = stage.LeftOut, true, stage.Skipped
	case ctx.Err() != nil:
		t.NotRun = "interrupted"
	case isClosed(r.over):
		t.NotRun = hasFailed
	case time.Until(r.deadline) <= 0:
		t.NotRun, t.OutOfTime = "the time was over", true
	}
	if t.NotRun != "" {
		r.states[n] = t.state()
		return t
	}
	r.pool.Limit(r.limits())
	for i, other := range r.turns {
		if r.states[i].runs() && r.running() > 1 {
			other.beside = true
		}
	}
	ctx, t.cancel = context.WithCancelCause(ctx)
	go func() {
		r.run(ctx, stage, t)
		r.endings <- t
	}()
	return t
}

func (r *runner) end(t *turn) {
	t.cancel(nil)
	r.states[t.index] = t.state()
	r.admit(r.plan[t.index].Name, r.known.Snapshot())
}

// stop ends the stages that run. They count as not begun.
func (r *runner) stop() {
	for n, t := range r.turns {
		if r.states[n].runs() {
			t.cancel(linger.ErrDiscarded)
		}
	}
	for r.running() > 0 {
		t := <-r.endings
		r.turns[t.index], r.states[t.index] = nil, notBegun
	}
}
