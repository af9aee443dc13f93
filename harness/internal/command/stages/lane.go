package stages

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/rerun"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// lane takes the stages of one route through the queue. One goroutine uses it.
type lane struct {
	agenda
	host   host
	ticket *ticket
	pool   *pool.Pool
	known  *calibration.Collector

	news    chan struct{} // a stage has found out something that may let others begin; with room for one
	endings chan *turn
	shown   *turn // its progress is on the screen

	isWide, allBegun atomic.Bool // for the stages to read
	err              error       // of closing testbeds
}

// host is the test of a route, as its lane sees it.
type host interface {
	takeTurn(context.Context, probe.Stage, *turn)
	// conclude takes the final result of a stage, and says in turn.stops whether the later ones are needless.
	conclude(context.Context, *lane, *turn)
	watch(*turn)
	roomFor(calibration.Calibration) room
	timeLeft() time.Duration
	// queued runs a wait for other routes, which does not count for this one.
	queued(wait func())
}

func newLane(a agenda, h host, t *ticket, p *pool.Pool, known *calibration.Collector) *lane {
	a.turns = make([]*turn, len(a.plan))
	return &lane{agenda: a, host: h, ticket: t, pool: p, known: known, news: make(chan struct{}, 1), endings: make(chan *turn, len(a.plan))}
}

// run returns when each stage that is needed has its final result.
func (l *lane) run(ctx context.Context) {
	for {
		l.settle(ctx)
		l.room = l.host.roomFor(l.known.Snapshot())
		l.isWide.Store(l.wide())
		n, ready := l.next()
		switch {
		case ready && l.passOver(ctx, n):
		case ready && !l.needsSeat(n):
			l.begin(ctx, n)
		case !ready && l.running() == 0:
			return
		case l.ticket.take(l.claim(n, ready)):
			l.begin(ctx, n)
		default:
			l.await(ctx)
		}
	}
}

// await returns when something has changed.
func (l *lane) await(ctx context.Context) {
	first := slices.IndexFunc(l.turns, (*turn).runs)
	if first < 0 {
		l.host.queued(func() {
			select {
			case <-l.ticket.called:
			case <-l.news:
			case <-ctx.Done():
			}
		})
		return
	}
	if !l.shown.runs() {
		l.shown = l.turns[first]
		l.host.watch(l.shown)
	}
	select {
	case t := <-l.endings:
		l.end(ctx, t)
	case <-l.ticket.called:
	case <-l.news:
	}
}

// passOver ends the n-th stage if it cannot run.
func (l *lane) passOver(ctx context.Context, n int) bool {
	stage := l.plan[n]
	t := &turn{index: n}
	t.Name = stage.Name
	switch {
	case stage.LeftOut != "":
		t.NotRun, t.LeftOut, t.Skipped = stage.LeftOut, true, stage.Skipped
	case stage.HasResult():
		return false
	case ctx.Err() != nil:
		t.NotRun = interrupted
	case l.followsFailure(n):
		t.NotRun = "the test has failed; --all goes on"
	case l.host.timeLeft() <= 0:
		t.NotRun, t.OutOfTime = "the time was over", true
	default:
		return false
	}
	if first := l.turns[n]; first != nil {
		t = withoutRepeat(first)
	}
	t.state = confirmed
	l.turns[n] = t
	return true
}

// begin gives the n-th stage a turn. After a suspect one, it runs on a new testbed, and with controls of its own.
func (l *lane) begin(ctx context.Context, n int) {
	stage := l.plan[n]
	t := &turn{index: n, earlier: l.turns[n], began: time.Now(), show: &heldProgress{}, news: l.news}
	t.Name, t.StageName = stage.Name, stage.Name
	t.Progress, t.Covered, t.Last = t.show, l.covers(stage.CoveredBy), l.allBegun.Load
	t.Wide = func() bool { return t.first == nil && l.isWide.Load() }
	t.Rests = t.rest
	t.UnderWay = func() {
		if !t.underWay.Swap(true) {
			signal(l.news)
		}
	}
	switch {
	case t.earlier == nil:
		t.MayShare, t.MayReload, t.waits = l.shares(), l.shares(), l.waits()
		t.MayPostpone = l.mayPostpone(n)
		t.resume(l.postponed)
	case t.earlier.isVoid():
		t.replace(t.earlier)
	default:
		t.first = t.earlier
		l.err = errors.Join(l.err, l.pool.Empty(ctx))
	}
	l.turns[n] = t
	l.allBegun.Store(l.haveAllBegun())
	for _, other := range l.turns {
		if other.runs() && l.running() > 1 && !stage.HasResult() {
			other.beside = true
		}
	}
	ctx, t.cancel = context.WithCancelCause(ctx)
	go func() {
		l.host.takeTurn(ctx, stage, t)
		l.endings <- t
	}()
}

func (l *lane) end(ctx context.Context, t *turn) {
	t.cancel(nil)
	t.state = ended
	if t.again == rerun.Later {
		l.postpone(t)
		return
	}
	if t.isVoid() {
		l.begin(ctx, t.index)
		return
	}
	switch {
	case t.refutesReload():
		l.pool.Misled()
	case t.first == nil, t.exit != verdict.ExitHeld:
	case t.first.Reused:
		l.misled++
	default:
		l.inTurns = true
	}
	confirm(t)
	if t.first != nil {
		t.state = confirmed
	}
}

// settle makes the results final that need no second turn. None counts before that of the check.
func (l *lane) settle(ctx context.Context) {
	for n := 0; n < l.needed(); n++ {
		t := l.turns[n]
		if t == nil || t.runs() || t.isFinal() || l.pending(probe.Checks, n) {
			continue
		}
		if t.Outside { // no result counts that another stage has got from that store
			l.stopAfter(n)
			clear(l.turns[n+1:])
			l.inTurns = true
		}
		if t.state != confirmed && t.NotRun == "" && needsRepeat(t, l.finals()) {
			l.suspect(t)
			continue
		}
		t.state = final
		l.admit(t.Name, l.known.Snapshot())
		l.host.conclude(ctx, l, t)
		if t.stops != "" {
			l.stopAfter(n)
		}
		n = -1 // this result may confirm an earlier one
	}
}

func (l *lane) suspect(t *turn) {
	t.state, t.again = suspected, rerun.Alone
	if t.IsOfLoad() && t.endsTest && !l.all && l.areFinalBefore(t.index) { // the test will probably end
		l.stopAfter(t.index)
	}
}

// stopAfter ends the later stages that run. They count as not begun.
func (l *lane) stopAfter(n int) {
	later := l.turns[n+1:]
	for _, t := range later {
		if t.runs() {
			t.cancel(linger.ErrDiscarded)
		}
	}
	var earlier []*turn
	for slices.ContainsFunc(later, (*turn).runs) {
		t := <-l.endings
		if t.index <= n {
			earlier = append(earlier, t)
			continue
		}
		t.state = ended
		l.turns[t.index] = nil
	}
	for _, t := range earlier {
		l.endings <- t
	}
}
