package stages

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/probe/run"
)

// This file puts the routes of a test through its tiers, and joins their results.

// routeLoop is the test of a target with several routes.
type routeLoop struct {
	setup    *setup // of the whole test
	recorder *recorder
	clock    *clock
	on       *resources
}

// run tests each route. It returns an error only if no route came past its check.
func (l *routeLoop) run(ctx context.Context, publish func(combined.Result)) (result combined.Result, failed error) {
	s := l.setup
	folder, err := tempdir.New("idemstorm-routes-")
	if err != nil {
		return s.notBegun(err), err
	}
	defer func() { failed = errors.Join(failed, folder.Remove()) }()
	publish(s.notBegun(errors.New(interrupted)))
	all, err := l.list(ctx, folder.Path)
	if err != nil {
		return s.notBegun(err), err
	}
	chosen, inOtherShards, err := choose(s.o, all)
	if err != nil {
		return s.notBegun(err), err
	}
	tellUnmatched(s.o, all)
	files := planFiles(s.o, all, chosen, folder.Path)
	s.source = sourceOf(s.o)
	b := newBoard(s.o, l.clock, publish, chosen)
	b.inOtherShards = inOtherShards
	b.notChosen = len(slices.DeleteFunc(slices.Clone(all), func(r *route) bool { return r.NotTested != "" || slices.Contains(chosen, r) }))
	var turns []*routeTurn
	for _, file := range files {
		turns = append(turns, &routeTurn{routeFile: file, newTest: l.newTest, oneLine: s.plan.shared.OneLine, board: b})
	}
	l.takeTurns(ctx, turns, b)
	tellWays(s.o, turns)
	s.saveProfiles(all, turns)
	s.source = sourceOf(s.o) // the main endpoint may have added to the file
	return b.whole(), errorOfAll(turns)
}

// list returns the recorded routes, or the endpoints of the target file. private is a folder for their files.
func (l *routeLoop) list(ctx context.Context, private string) ([]*route, error) {
	if l.setup.o.Target.Records() {
		return l.recorder.routes(ctx, private)
	}
	return endpointRoutes(l.setup.o)
}

// newTest returns the test of a route, still without its target. Only the whole test talks to the user.
func (l *routeLoop) newTest(r *routeFile) *routeTest {
	whole, o := l.setup, l.setup.o
	o.File, o.Out, o.Time, o.Parallel = r.own, filepath.Join(o.Out, r.of.Folder), 0, 0
	o.Progress, o.Ended, o.Asked, o.Answer = nil, nil, nil, nil
	s := &setup{o: o, route: r, scheduler: whole.scheduler, summary: whole.summary}
	return &routeTest{
		setup: s, user: &dialog{setup: s, offersNothing: whole.failure.Load() != nil},
		clock: &clock{whole: l.clock, began: time.Now()}, on: l.on, timers: r.Timers,
	}
}

// takeTurns takes all routes through the tiers.
func (l *routeLoop) takeTurns(ctx context.Context, turns []*routeTurn, b *board) {
	o := l.setup.o
	turns = readsLast(turns)
	var shown run.Progress = &heldProgress{}
	if o.Progress != nil {
		shown = o.Progress("routes")
	}
	b.showOn(shown)
	defer shown.Done()
	places, stop := l.on.watchTimers(ctx, len(turns))
	defer stop()
	for i, turn := range turns {
		turn.Timers = places[i]
		b.notePairs(&turn.routeFile)
		if turn.of.mayBeIdle && turn.of.NotTested == "" && !l.setup.scheduler { // a scheduler needs all routes early
			turn.firstTier = combined.Rest
			b.set(turn.of.Route, notReached(combined.Rest))
		}
	}
	l.on.pace.noteResult(b.whole())
	_, _ = inTiers(ctx, l.clock, o.tell, func(tier combined.Tier) (combined.Result, error) { // each route keeps its own error
		shown.Phase(tier.String(), int64(len(turns)))
		l.eachRoute(ctx, turns, tier, shown)
		switch {
		case tier == combined.Duplicates && l.lookAgain(ctx, turns):
			l.eachRoute(ctx, turns, tier, &heldProgress{})
		case tier == combined.Rest:
			l.eachRoute(ctx, turns, lastWaits, &heldProgress{})
		}
		if tier == combined.Duplicates {
			_ = l.on.pace.endChecks(ctx) // no result depends on a testbed that is no longer needed
		}
		return b.whole(), nil
	})
}

// eachRoute takes all routes to the end of a tier. If they are few, the stages of each may run side by side.
func (l *routeLoop) eachRoute(ctx context.Context, turns []*routeTurn, tier combined.Tier, shown run.Progress) {
	open := slices.DeleteFunc(slices.Clone(turns), func(r *routeTurn) bool { return r.isDone || tier < r.firstTier })
	shown.Add(int64(len(turns) - len(open)))
	var ended atomic.Int64
	for _, r := range turns {
		if r.isDone {
			ended.Add(1)
		}
	}
	share := func() int { return max(1, l.on.pace.width()/len(open)) }
	play := func(r *routeTurn, rests func()) {
		r.play(ctx, tier, share, rests)
		shown.Add(1)
		if !r.isDone || ctx.Err() != nil {
			return
		}
		if n := int(ended.Add(1)); n < len(turns) { // after the last route, the whole table follows
			r.board.tellEndOf(r.of.Route, n, len(turns))
		}
	}
	rest := open
	if len(open) > 0 && open[0].test == nil && open[0].own == open[0].file { // the others get what it adds to the file
		play(open[0], nil)
		rest = open[1:]
	}
	each(rest, func(*routeTurn) bool { return true }, l.on.pace.width, l.on.pace.spare(), play)
}

// readsLast puts recorded GET requests behind the others. They mostly fill caches, which is seldom a harm, and may need
// new processes for each attempt.
func readsLast(turns []*routeTurn) []*routeTurn {
	var writes, reads []*routeTurn
	for _, turn := range turns {
		if k := turn.of.kept; k != nil && k.Method == http.MethodGet {
			reads = append(reads, turn)
		} else {
			writes = append(writes, turn)
		}
	}
	return append(writes, reads...)
}

// errorOfAll is that of the first route, if no route came past its check.
func errorOfAll(turns []*routeTurn) error {
	if len(turns) == 0 || slices.ContainsFunc(turns, func(r *routeTurn) bool { return r.err() == nil }) {
		return nil
	}
	return turns[0].err()
}

// lookAgain records once more if some replays lack changes. It opens the turns again whose requests have not
// made those, and reports whether there are any.
func (l *routeLoop) lookAgain(ctx context.Context, turns []*routeTurn) (cleared bool) {
	turns = slices.DeleteFunc(slices.Clone(turns), func(r *routeTurn) bool {
		return r.Replay == nil || r.Replay.Difference == nil || len(r.Replay.Difference.Missing) == 0
	})
	if len(turns) == 0 || ctx.Err() != nil || reachesOutside(l.setup.o.Target) {
		return false
	}
	var kept []*record.Kept
	for _, r := range turns {
		kept = append(kept, r.of.kept)
	}
	looks, err := l.recorder.lookAgain(ctx, kept)
	if err != nil {
		l.setup.o.tell("That has failed: " + l.setup.plan.shared.OneLine(err))
		return false
	}
	for _, r := range turns {
		k := r.of.kept
		whole := slices.DeleteFunc(looks[k], func(look replay.Look) bool { return k.LacksWork(look.Changes) })
		if d := r.Replay.Difference; d.IsForeign(whole) {
			r.of.mayBeIdle = r.of.mayBeIdle || k.Method == http.MethodGet // it may have no change of its own
			r.foreign, r.test, r.isDone = d.Missing, nil, false
			cleared = true
		}
	}
	return cleared
}

// tellWays says what the service has got beside its own settings and the recorded requests.
func tellWays(o Options, turns []*routeTurn) {
	var names []string
	for _, r := range turns {
		for _, s := range r.way.settings {
			names = append(names, s.Name+" of "+s.Source)
		}
	}
	if slices.ContainsFunc(turns, func(r *routeTurn) bool { return r.way.session != nil }) {
		o.tell("A new process does not know the recorded session, so the test logged in again.")
	}
	slices.Sort(names)
	if len(names) > 0 {
		o.tell("To accept the tokens of the tests, the service got " + strings.Join(slices.Compact(names), ", ") + ".")
	}
}
