package probe

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/journal"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/timer"
	"github.com/idemstorm/idemstorm/harness/probe/timers"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Timers is the stage that lets real time pass after an operation.
const Timers = "timers"

var timersProbe = Probe{Kind: Timers, Plan: planTimers, Judge: judgeTimers}

const timersFile = "timers.json.gz"

func (t *Test) hasTimers() bool { return !t.Target.Running() && (t.Thorough || t.Scheduler) }

func planTimers(t *Test) ([]Stage, error) {
	if !t.hasTimers() {
		return nil, nil
	}
	return []Stage{t.timersStage()}, nil
}

// hasScheduler is false once the check has shown that the scheduler of the project does not run, or can be fired.
func (t *Test) hasScheduler(known calibration.Calibration) bool {
	return t.Scheduler && (known.Work == nil || known.Work.Scheduler)
}

// needsRealTime reports whether the service may have timers that the test cannot fire.
func (t *Test) needsRealTime(known calibration.Calibration) bool {
	return t.hasTimers() && (t.Thorough || t.hasScheduler(known))
}

// UnplannedTimers returns the stage for a timer that the check has seen in a project that shows no scheduler.
func (t *Test) UnplannedTimers(known calibration.Calibration) (_ Stage, needed bool) {
	return t.timersStage(), !t.hasTimers() && len(known.Timers()) > 0
}

func (t *Test) lacksTimers(known calibration.Calibration) bool {
	return !t.needsRealTime(known) && len(known.Timers()) == 0
}

func (t *Test) timersStage() Stage {
	stage := Stage{Name: Timers, Demand: Waits, Run: t.awaitTimers, LeftOut: t.WhyNoWait}
	stage.Ready = func() bool { return t.offered.IsWatched() }
	if slices.Contains(t.Target.Untested, string(duty.Timer)) {
		stage.LeftOut = "the target file names timer under untested"
	}
	return stage
}

// OfferTimers lets time pass beside the other stages, so that its stage only fetches the result. dir takes logs. Only
// the first call counts.
func (t *Test) OfferTimers(known calibration.Calibration, dir string) {
	if t.hasOffered {
		return
	}
	t.hasOffered = true
	if !known.Serving.OtherStores && !t.lacksTimers(known) {
		t.offered, _ = t.timersRoute(known, dir) // the stage reports the error
	}
	t.Route.Timers.Offer(t.offered)
}

func (t *Test) timersRoute(known calibration.Calibration, dir string) (*timers.Route, error) {
	if known.Work == nil {
		return nil, errNoWork
	}
	settled, err := known.Complete(t.Target).With(scenarios.Scenario{}.Subject, "")
	if err != nil {
		return nil, err
	}
	route := timers.NewRoute(t.Pool, pool.Traffic{Target: settled, Known: known, Dir: dir})
	route.KnowsTimers = !t.needsRealTime(known)
	return route, nil
}

func (t *Test) awaitTimers(ctx context.Context, turn Turn) (out Outcome, _ error) {
	if t.lacksTimers(turn.Known) {
		return leftOut("the scheduler that the project names does not run"), nil
	}
	route, err := t.timersRoute(turn.Known, turn.Dir)
	if err != nil {
		return out, err
	}
	turn.Progress.Phase("waiting for the timers of the service", 0)
	var seen timers.Result
	switch {
	case t.offered == nil && t.Route.Title == "":
		seen = timers.Run(ctx, route)
	case t.offered == nil:
		return leftOut("the other routes use the same store meanwhile; choose one with --route"), nil
	default:
		seen = t.offered.Await(ctx)
	}
	if seen.Err != nil {
		return out, seen.Err
	}
	facts := service.Redact(t.Target, *seen.Facts)
	command := TestCommand(t.File)
	if t.Thorough {
		command += " --thorough"
	}
	out.Outcome = outcomeOfTimers(facts)
	out.Reproduce = t.again(command + " --only " + Timers)
	out.tick(duty.Timer, true)
	switch {
	case seen.Ticked:
	case len(seen.ClockReaders) > 0:
		out.Gaps = []duty.Gap{{Obstacle: duty.ReadsClock, At: strings.Join(seen.ClockReaders, " and ")}}
	case t.hasScheduler(turn.Known) && t.NamesScheduler:
		out.Gaps = []duty.Gap{{Obstacle: duty.NoTick}}
	}
	out.tick(duty.LaterWork, effect.Classify(facts.Effects).FinishesAtOnce(facts.Single))
	return out, journal.Save(filepath.Join(turn.Dir, timersFile), facts)
}

func outcomeOfTimers(facts timer.Facts) *result.Outcome {
	o := facts.Judge()
	o.Probe = Timers
	return &o
}

func judgeTimers(s *combined.Stage, dir string, a Answers) error {
	facts, err := journal.Load[timer.Facts](filepath.Join(dir, timersFile))
	if err != nil {
		return err
	}
	a.Declare(&facts.Effects.Declared)
	s.Outcome = outcomeOfTimers(facts)
	return nil
}
