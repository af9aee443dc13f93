package stages

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
	"github.com/idemstorm/idemstorm/reports"
)

// interrupted is why a stage has no result in a test that has not ended by itself.
const interrupted = string(verdict.Interrupted)

// round is the test of one route for as long as its target file stays the same. It is the host of a lane.
type round struct {
	*Test
	announced []combined.Stage   // in the order in which they have ended
	open      []verdict.Question // of the check, which the user can answer
	err       error
}

// runStages runs the stages. It ends after the check if that has questions which the user can answer.
func (t *Test) runStages(ctx context.Context) (result combined.Result, open []verdict.Question, failed error) {
	t.round, t.source = time.Now(), sourceOf(t.o)
	t.checked.Store(0)
	t.hasFailed.Store(false)
	t.checking, t.endCheck = context.WithCancel(context.Background())
	defer t.endCheck()
	t.share()

	r := &round{Test: t}
	a := agenda{plan: t.stages, all: t.o.All, apart: !pool.Applies(t.o.Target), amongst: t.route != nil, likely: t.likelyStage()}
	a.sharesWait = t.shared.Route.Timers != nil
	l := newLane(a, r, t.ticket, t.shared.Pool, t.known)
	if t.finished.restoreCheck(l) {
		t.endCheck()
	}
	t.publish(r.result(l))
	l.run(ctx)
	if t.route == nil && t.finished.inPlace == nil { // otherwise the next route or round can have the testbeds
		failed = t.shared.Pool.Empty(ctx)
	}
	return r.result(l), r.open, errors.Join(r.err, l.err, failed)
}

func (r *round) conclude(ctx context.Context, l *lane, turn *turn) {
	if first := cmp.Or(turn.first, turn); first.Outside && first.beside { // see lane.settle
		r.finished = finished{}
	}
	if turn.index == 0 {
		r.addTimers(l, turn)
		r.concludeCheck(ctx, l, turn)
		r.offerTimers(l, turn)
	}
	if l.endsWith(turn) && !r.o.All && ctx.Err() == nil {
		turn.stops = cmp.Or(turn.stops, "work was doubled or lost; --all goes on")
	}
	if r.open != nil {
		return
	}
	r.reviewGuess(turn)
	r.hasFailed.CompareAndSwap(false, turn.exit == verdict.ExitViolated)
	r.announced = append(r.announced, turn.Stage)
	if turn.NotRun != "" || r.beginsAgain() {
		return
	}
	sofar := r.result(l)
	r.publish(sofar)
	if !r.finished.add(turn, r.known.Snapshot()) { // the user has seen it
		return
	}
	if r.o.Ended != nil && r.err == nil {
		sofar.Stages = r.announced
		r.err = r.o.Ended(reports.NewCombined(sofar))
	} else if r.route != nil || !l.areFinalBefore(l.needed()) { // otherwise the verdict follows at once
		r.tellFinding(turn)
		r.tellQuestions(turn)
	}
}

func (r *round) concludeCheck(ctx context.Context, l *lane, check *turn) {
	r.checked.Store(int64(check.Took))
	r.err = check.err
	if check.Fits { // an earlier turn of the check may have failed
		r.failure.Store(nil)
	}
	if !r.beginsAgain() {
		r.showSetup(ctx)
	}
	if r.route != nil && !r.beginsAgain() {
		r.route.checked()
	}
	known := r.known.Snapshot()
	switch {
	case ctx.Err() != nil, check.OutOfTime:
	case r.err == nil && r.wantsAnswer(check.Questions):
		r.open, check.stops = check.Questions, "the check has questions"
	case !check.Fits:
		check.stops = "the check did not pass"
	case r.beginsAgain():
		check.stops = interrupted
		r.keepCheck(check)
	case r.route != nil && r.route.of.Needless:
		check.stops = "the route needs no test"
	case len(check.Repeats) > 0:
		r.finished = finished{}
		leaveOutDuplicates(l)
	case known.Decided(): // a search that has begun beside the check does not know that
		l.stopAfter(0)
		l.likely = probe.Explore
	default:
		l.halfway = known.MayStopHalfway()

		if known.Serving.Premature {
			l.crashFirst()
		}
		r.finished.restore(l, known)
	}
}

// leaveOutDuplicates keeps the stages that a route needs which does its work again.
func leaveOutDuplicates(l *lane) {
	l.stopAfter(0)
	for n := 1; n < len(l.plan); n++ {
		if s := &l.plan[n]; !slices.Contains([]string{probe.Compete, probe.Flow, probe.Timers}, s.Name) {
			s.LeftOut, s.Joins = "the route has no key, and does its work again", nil
			l.turns[n] = nil
		}
	}
}

// result has the final results so far. With another stage, it cannot pass.
func (r *round) result(l *lane) combined.Result {
	of := r.o.Target
	result := combined.Result{
		Name: of.Name, Target: r.o.File, Accept: of.Accept, Declined: of.Untested, Consumer: of.Consumes(), Network: unnamed.Network(of),
		Request: titleOf(of) + bodyOf(of), Depth: r.depth(), Budget: r.budget(), Took: time.Since(r.began),
	}
	stopped := interrupted
	for n, planned := range l.plan {
		s := combined.Stage{Name: planned.Name, NotRun: cmp.Or(planned.LeftOut, stopped), LeftOut: planned.LeftOut != "", Skipped: planned.Skipped}
		if turn := l.turns[n]; turn.isFinal() {
			s, stopped = turn.Stage, cmp.Or(turn.stops, stopped)
		}
		result.Stages = append(result.Stages, r.finished.orFinding(s, of.Accept))
	}
	if check := &result.Stages[0]; check.Fits && result.Depth != "" {
		check.Execution = r.shared.Execution(r.known.Snapshot(), len(check.Repeats) > 0)
	}
	return result
}

func (r *round) watch(turn *turn) {
	if r.o.Progress != nil {
		turn.show.showOn(r.o.Progress(turn.StageName))
	}
}

func (r *round) timeLeft() time.Duration { return time.Until(r.shared.Deadline) }

func (r *round) queued(wait func()) {
	began := r.began
	r.offTheClock(wait)
	r.round = r.round.Add(r.began.Sub(began))
	r.shared.Deadline = r.deadline()
}
