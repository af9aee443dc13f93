package probe

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/journal"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/timer"
	"github.com/idemstorm/idemstorm/harness/internal/probe/timers"
	"github.com/idemstorm/idemstorm/harness/internal/target/project"
)

// Timers is the stage that lets real time pass after an operation.
const Timers = "timers"

var timersProbe = Probe{Kind: Timers, Plan: planTimers, Judge: judgeTimers}

const timersFile = "timers.json.gz"

func (t *Test) hasTimers() bool {
	dir, _ := filepath.Abs(t.Target.WorkDir()) // without a working directory, the service does not start
	folder := project.Project{Dir: dir}        // an unsealed target has not read its project
	return !t.Target.Running() && (t.Thorough || t.Target.Version >= 4 && folder.Scheduler() != "")
}

func planTimers(t *Test) ([]Stage, error) {
	if !t.hasTimers() {
		return nil, nil
	}
	stage := Stage{Name: Timers, Demand: Waits, Run: t.awaitTimers, LeftOut: t.WhyNoWait}
	if slices.Contains(t.Target.Untested, string(duty.Timer)) {
		stage.LeftOut = "the target file names timer under untested"
	}
	return []Stage{stage}, nil
}

func (t *Test) awaitTimers(ctx context.Context, turn Turn) (out Outcome, _ error) {
	if turn.Known.Work == nil {
		return out, errNoWork
	}
	turn.Progress.Phase("waiting for the timers of the service", 0)
	retries := len(effect.Classify(turn.Known.Work.Facts).Repeats()) == 0
	facts, err := timers.Run(ctx, turn.Pool, turn.Traffic(0), retries)
	if err != nil {
		return out, err
	}
	facts = service.Redact(t.Target, facts)
	command := TestCommand(t.File)
	if t.Thorough {
		command += " --thorough"
	}
	out.Outcome = outcomeOfTimers(facts)
	out.Reproduce = t.again(command + " --only " + Timers)
	out.tick(duty.Timer, true)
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
