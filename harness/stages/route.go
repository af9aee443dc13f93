package stages

import (
	"cmp"
	"context"
	"os"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/target"
)

// routeTurn is the place of one route in the loop. It begins a test of the route for each way in which it is sent.
type routeTurn struct {
	routeFile
	foreign []replay.Place // the changes of its recording that other work has made

	newTest func(*routeFile) *routeTest
	oneLine func(error) string // takes the secrets of the whole test out of an error
	board   *board
	test    *routeTest // in its way; nil before its check
	isDone  bool

	// firstTier puts off a route that has shown no change, such as a log-in. Its check mostly waits for late work.
	firstTier combined.Tier
}

// check begins the test of the route in its present way, and ends after its check.
func (r *routeTurn) check(ctx context.Context) {
	t, planned := r.newTest(&r.routeFile), r.of.Route
	t.publish = func(sofar combined.Result) { r.board.set(planned, r.inUsersResult(sofar)) }
	r.test = t
	if err := r.plan(t.setup); err != nil {
		check := combined.Stage{Name: "check"}
		check.Ask(result.Question{Kind: result.Unfinished, Text: r.oneLine(err)})
		t.sofar, t.err, t.isOver = combined.Result{Stages: []combined.Stage{check}}, err, true
		return
	}
	t.play(ctx, checkAlone, t.on.pace.width)
}

// plan gives a set-up the target of the route, and its first plan.
func (r *routeTurn) plan(s *setup) (err error) {
	if s.o.Target, err = r.prepare(); err != nil {
		return err
	}
	keyless := s.o.Target.Key.In == target.KeyInNone && !r.of.signed
	r.MayRepeat = keyless && !r.of.In(s.o.Target.MustNotRepeat)
	if (r.of.mayBeIdle || r.of.onlySession) && (r.MayRepeat || r.of.kept.MayBeIgnored) {
		r.Idle = func(does string) {
			if !lacksSomething(s.o.Target) { // it may write to a store that the next round has
				r.of.NotTested, r.of.Needless = "it "+does, true
			}
		}
	}
	return cmp.Or(s.replan(), os.MkdirAll(s.o.Out, 0o755))
}

// play takes the route to the end of a tier.
func (r *routeTurn) play(ctx context.Context, tier combined.Tier, width func() int, rests func()) {
	if r.test == nil && ctx.Err() != nil {
		return
	}
	if r.test == nil {
		r.checkNearest(ctx)
	}
	t := r.test
	t.rests = rests
	if !t.isOver {
		t.play(ctx, tier, width)
	}
	r.isDone = t.isOver || t.round.isDone()
	if r.isDone && t.setup.plan != nil {
		t.finish(ctx)
	}
	if r.isDone {
		r.Timers.Leave()
	}
	result := r.inUsersResult(t.sofar)
	if r.of.Needless {
		result = combined.Result{Network: result.Network}
	}
	r.board.set(r.of.Route, result)
	if r.isDone {
		t.round, t.setup.plan = nil, nil // the board has the result, and the rest would add up with many routes
	}
}

// err is why the test of the route could not go on.
func (r *routeTurn) err() error {
	if r.test == nil || r.of.Needless {
		return nil
	}
	return r.test.setup.o.Target.Redactor().Error(redact.Reword(r.test.err, r.inUsersTerms))
}

// checkNearest takes the first way that does what was recorded. Without one, the route has the result of the nearest.
func (r *routeTurn) checkNearest(ctx context.Context) {
	if r.of.kept == nil {
		r.check(ctx)
		return
	}
	ways := r.of.replays
	if r.foreign != nil {
		ways = []replayWay{r.way}
	}
	r.checkIn(ctx, ways[0])
	for _, way := range ways[1:] {
		if r.Replay.Difference == nil || r.Replay.IsFaithful() || ctx.Err() != nil {
			break
		}
		nearestWay, nearest, test := r.way, r.Replay, r.test
		r.checkIn(ctx, way)
		if d := r.Replay.Difference; d == nil || !d.Less(*nearest.Difference) {
			r.way, r.Replay, r.test = nearestWay, nearest, test
		}
	}
}

func (r *routeTurn) checkIn(ctx context.Context, way replayWay) {
	k := r.of.kept
	way.inMemory = way.inMemory || way.session != nil && r.whole.Start.Replicas == 1
	way.redirect = redirectOf(k)
	r.way, r.of.session = way, way.session
	r.Replay = &preflight.Replay{Recorded: replay.Recorded{Status: k.Status, Changes: k.Changes, Foreign: r.foreign}, Advice: adviceFor(k)}
	r.Replay.Sight, r.Replay.StartCalls = k.Sight, k.StartCalls
	r.Replay.LogsIn = way.session != nil
	r.check(ctx)
}
