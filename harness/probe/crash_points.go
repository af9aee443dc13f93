package probe

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/reports"
)

// crashPointsProbe makes a request fail at each of its steps.
var crashPointsProbe = Probe{Kind: combined.Crashes, Plan: planCrashPoints, Judge: judgeCrashPoints}

func planCrashPoints(t *Test) ([]Stage, error) {
	stages := []Stage{{Name: CrashPoints, Demand: Crashes, Run: t.tryCrashPoints, Spares: 0.25, LeftOut: t.whyNotStarted()}}
	if t.Short {
		kills := stages[0]
		kills.Name = combined.Kills
		stages[0].Run, stages[0].Spares = t.tryFirstPoints, 0
		stages = append(stages, kills)
	}
	if of := t.Target; !of.Consumes() && !of.Running() { // a consumer gets outages
		stages = append(stages, Stage{Name: "fail-open", Demand: Crashes, Run: t.tryFailingLookups, Needs: CrashPoints})
	}
	return stages, nil
}

// tryFailingLookups finds a service that executes a duplicate when it cannot look for the key.
func (t *Test) tryFailingLookups(ctx context.Context, turn Turn) (Outcome, error) {
	if crashes.MayFailOpen(turn.Target) {
		return leftOut("the route may fail open"), nil
	}
	return t.crashAs(ctx, turn, crashes.FailingLookups())
}

func (t *Test) tryFirstPoints(ctx context.Context, turn Turn) (Outcome, error) {
	return t.crash(ctx, turn, crashes.FirstPart(crashes.Options{}), "")
}

func (t *Test) tryCrashPoints(ctx context.Context, turn Turn) (Outcome, error) {
	return t.crash(ctx, turn, crashes.Options{}, "")
}

// tickFailures notes the duties that the usual crash points have done. An effect that comes from none of the steps of
// the struck actors is made by work that no fault has met.
func (o *Outcome) tickFailures(r schedule.CrashResult, known calibration.Calibration, totals []string) {
	o.Shown = duty.FirstUses(r.Steps, totals)
	steps := slices.DeleteFunc(slices.Clone(r.Steps), func(s schedule.Step) bool {
		return !slices.Contains(known.StruckWork, calibration.SenderOf(s))
	})
	reached := drivers.Sources().Reaches(steps, known.Effects())
	o.tick(duty.Failure, reached)
	o.tick(duty.Neighbour, slices.ContainsFunc(r.Points, isBesideMessage))
	o.tick(duty.Job, reached && slices.ContainsFunc(steps, func(s schedule.Step) bool { return s.Actor > 0 }))
}

// crashAs runs crash points with faults of their own. Their stage is left out if they find nothing to strike.
func (t *Test) crashAs(ctx context.Context, turn Turn, o crashes.Options) (Outcome, error) {
	out, err := t.crash(ctx, turn, o, TestCommand(t.File)+" --only "+turn.StageName)
	if r := out.Crashes; err == nil && r != nil && len(r.Points)+len(r.Open)+len(r.Afterwards) == 0 {
		return leftOut("the service has sent nothing to a store that it can strike"), nil
	}
	return out, err
}

// crash runs some crash points, which reproduce repeats; "" if `explore` does.
func (t *Test) crash(ctx context.Context, turn Turn, o crashes.Options, reproduce string) (Outcome, error) {
	o.First, o.ByClass, o.Fill = !t.All, true, t.Time/2
	if t.expectsFindings(turn.StageName) {
		o = crashes.PastFindings(o)
	}
	if t.Short {
		o = crashes.Shortened(o)
	}
	var out Outcome
	o.Progress = func(_, of int) {
		out.Points = of
		turn.Progress.Add(1)
	}
	x, clean, err := rig.OpenTemporary(ctx, t.crashOptions(turn), rig.ForDuplicates)
	if err != nil {
		return out, err
	}
	points := crashes.New(x)
	result, err := points.Crash(ctx, o)
	onlyInside := len(x.NoSteps()) > 0 // each write has failed, and a kill would find no step
	if o.Replayed {
		out.Gaps = service.Redact(t.Target, points.Gaps())
	}
	err = errors.Join(err, clean())
	if combined.Whole(turn.StageName) == CrashPoints {
		news := calibration.OfPoints(result)
		turn.Learn(news)
		if turn.StageName == t.lastCrashes() || onlyInside || result.Violating > 0 {
			out.tickFailures(result, turn.Known.With(news), t.usage(turn.Known).Totals)
		}
	}
	if err != nil {
		result.Open = append(result.Open, t.OneLine(err))
	}
	if reproduce == "" && slices.ContainsFunc(result.Points, staysRefused) {
		reproduce = TestCommand(t.File) + " --only explore," + combined.Whole(turn.StageName)
	}
	if slices.ContainsFunc(result.Points, func(p schedule.CrashPoint) bool { return isBesideMessage(p) && len(p.Outcome.Violated) > 0 }) {
		reproduce = cmp.Or(reproduce, TestCommand(t.File)+" --only "+combined.Whole(turn.StageName))
	}
	result, reproduce = service.Redact(t.Target, result), t.again(reproduce)
	result.Command, result.Reproduce = cmp.Or(reproduce, "idemstorm explore "+shellescape.Quote(t.File)+" --crash-points"), reproduce
	out.Crashes = &result
	return out, reports.SaveResult(turn.Dir, result)
}

func (t *Test) crashOptions(turn Turn) rig.Options {
	return t.inSeries(t.exploreOptions(turn).WithCrashLimits(), turn)
}

func isBesideMessage(p schedule.CrashPoint) bool { return p.Fault == crashes.BesideMessage }

// staysRefused reports whether a finding rests on the search, which has shown that a refusal means "in progress".
func staysRefused(p schedule.CrashPoint) bool {
	return p.Final == string(contract.AnswerRefused) && p.Outcome.Breaks("recovers")
}

func judgeCrashPoints(s *combined.Stage, dir string, a Answers) error {
	saved, err := readResult[schedule.CrashResult](dir)
	if err != nil {
		return err
	}
	now := rig.RejudgeDeclared(dir, a.Declare).Settling(a.answered).Crashes(saved)
	s.Crashes = &now
	a.askAfterFinding(s, saved.Exit(), now.Exit())
	return nil
}
