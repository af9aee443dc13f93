package stages

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/redact"
	"github.com/idemstorm/idemstorm/harness/internal/base/specfile"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/replay"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// routeTurn is the test of one route.
type routeTurn struct {
	probe.Route
	of      *route
	parent  *Test
	file    string         // the user's
	own     string         // its target file, which takes its repairs
	way     replayWay      // zero for an endpoint
	foreign []replay.Place // see lookAgain

	board  *board
	test   *Test // in its way; nil before its check
	isDone bool
}

// check begins the test of the route in its present way, and ends after its check.
func (r *routeTurn) check(ctx context.Context) {
	parent := r.parent
	t := &Test{o: parent.o, route: r, postgres: parent.postgres, pool: parent.pool, pace: parent.pace, began: time.Now()}
	t.scheduler, t.timers, r.test = parent.scheduler, r.Timers, t
	var err error
	planned := r.of.Route
	t.publish = func(sofar combined.Result) {
		r.board.set(planned, r.inUsersResult(sofar))
	}
	t.o.File, t.o.Out, t.o.Time, t.o.Parallel = r.own, filepath.Join(parent.o.Out, r.of.Folder), 0, 0
	t.o.Progress, t.o.Ended, t.o.Asked, t.o.Answer = nil, nil, nil, nil
	if t.o.Target, err = r.prepare(); err == nil {
		keyless := t.o.Target.Key.In == target.KeyInNone && !r.of.signed
		r.MayRepeat = keyless && target.Has(t.o.Target, target.AsksAboutRepeats) && !r.of.In(t.o.Target.MustNotRepeat)
		if (r.of.mayBeIdle || r.of.onlySession) && (r.MayRepeat || r.of.kept.MayBeIgnored) {
			r.Idle = func(does string) {
				if !t.lacksSomething() { // it may write to a store that the next round has
					r.of.NotTested, r.of.Needless = "it "+does, true
				}
			}
		}
		err = cmp.Or(t.plan(), os.MkdirAll(t.o.Out, 0o755))
	}
	if err != nil {
		check := combined.Stage{Name: "check"}
		check.Ask(verdict.Question{Kind: verdict.Unfinished, Text: parent.shared.OneLine(err)})
		t.sofar, t.err, t.isOver = combined.Result{Stages: []combined.Stage{check}}, err, true
		return
	}
	t.play(ctx, checkAlone, t.pace.width)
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
	if r.isDone && t.shared != nil {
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
}

// err is why the test of the route could not go on.
func (r *routeTurn) err() error {
	if r.test == nil || r.of.Needless {
		return nil
	}
	return r.test.o.Target.Redactor().Error(redact.Reword(r.test.err, r.inUsersTerms))
}

// inUsersResult takes the private file of the route out of the questions.
func (r *routeTurn) inUsersResult(result combined.Result) combined.Result {
	result.Stages = slices.Clone(result.Stages)
	stages := result.Stages
	for i := range stages {
		questions := stages[i].Doubts().All()
		for n := range questions {
			questions[n].Text = r.inUsersTerms(questions[n].Text)
		}
		stages[i].Open, stages[i].Questions = nil, nil
		stages[i].Ask(questions...)
	}
	return result
}

// prepare writes the target file of the route, and reads it.
func (r *routeTurn) prepare() (target.Target, error) {
	if r.own != r.file {
		if err := r.write(); err != nil {
			return target.Target{}, err
		}
	}
	return r.load(r.own)
}

func (r *routeTurn) write() error {
	text, err := specfile.Read(r.file)
	if err != nil {
		return err
	}
	if r.of.kept != nil {
		text = withFields(text, r.way.fields)
	}
	err = os.WriteFile(r.own, target.ForRoute(text, r.of.settingsName(r.parent.o.Target), r.parent.o.Target.File()), 0o600)
	if lines := r.way.lines(); err == nil && len(lines) > 0 {
		// The error would quote a secret. Without these lines, the replay differs and says so.
		_ = preflight.Declare(r.own, lines...)
	}
	if lines := r.parent.files.all(); err == nil && len(lines) > 0 {
		_ = preflight.Declare(r.own, lines...) // without them, its check finds the files itself
	}
	return err
}

// load reads the target file of a test. r may be nil.
func (r *routeTurn) load(file string) (target.Target, error) {
	own, err := target.Load(file)
	if r != nil {
		own.Accept = combined.Renamed(own.Accept, r.parent.renamed)
		own.Accept, own.Start.Downloads = combined.AcceptedAt(own.Accept, r.of.Route), r.parent.o.Target.Start.Downloads
		habit.PassPort(r.parent.o.Target, own)
	}
	return own, err
}

// recorded is the state before the request of the route; nil for none. r may be nil.
func (r *routeTurn) recorded() *userdata.State {
	if r == nil {
		return nil
	}
	return r.of.state
}

// limit keeps a deadline within the time of the whole test. r may be nil.
func (r *routeTurn) limit(deadline time.Time) time.Time {
	if r == nil || r.parent.o.Time == 0 {
		return deadline
	}
	return r.parent.began.Add(r.parent.o.Time)
}
