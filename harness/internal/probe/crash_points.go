package probe

import (
	"cmp"
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/probe/service"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/reports"
)

// crashPointsProbe makes a request fail at each of its steps.
var crashPointsProbe = Probe{Kind: combined.Crashes, Plan: planCrashPoints, Judge: judgeCrashPoints}

func planCrashPoints(t *Test) ([]Stage, error) {
	return []Stage{{Name: "crash-points", Demand: Crashes, Run: t.tryCrashPoints, Spares: 0.25, LeftOut: t.whyNotStarted()}}, nil
}

func (t *Test) tryCrashPoints(ctx context.Context, turn *Turn) error {
	return t.crash(ctx, turn, exploration.CrashOptions{}, "")
}

// crash gives a stage the result of some crash points, which reproduce repeats; "" if `explore` does.
func (t *Test) crash(ctx context.Context, turn *Turn, o exploration.CrashOptions, reproduce string) error {
	o.First, o.ByClass, o.Fill = !t.All && !t.expectsFindings(turn.Name), true, t.Time/2
	o.Progress = func(_, of int) {
		turn.Points = of
		turn.Progress.Add(1)
	}
	found, err := exploration.CrashInParts(ctx, t.inSeries(t.exploreOptions(turn.Dir).WithCrashLimits(), turn), o, turn.Testbeds)
	if found == nil {
		return err
	}
	result := *found
	if err != nil {
		result.Open = append(result.Open, t.OneLine(err))
	}
	result = service.Redact(t.Target, result)
	result.Command, result.Reproduce = cmp.Or(reproduce, "idemstorm explore "+run.Quote(t.File)+" --crash-points"), reproduce
	turn.Crashes = &result
	return errors.Join(reports.SaveResult(turn.Dir, result), reports.SaveCrashHTML(turn.Dir, result))
}

func judgeCrashPoints(s *combined.Stage, dir string, a Answers) error {
	saved, err := readResult[schedule.CrashResult](dir)
	if err != nil {
		return err
	}
	now := exploration.RejudgeDeclared(dir, a.Declare).Settling(a.answered).Crashes(saved)
	s.Crashes = &now
	a.askAfterFinding(s, saved.Exit(), now.Exit())
	return nil
}
