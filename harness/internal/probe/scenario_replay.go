package probe

import (
	"context"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/reports"
)

// The requests of a scenario meet by chance, so its traffic is one trial. This file confirms what that trial shows.

// replaySeed gives a replay keys of its own.
const replaySeed = 1 << 40

// runConfirmed plays a scenario, and once more if something else than the service may explain its result.
func (t *Test) runConfirmed(ctx context.Context, turn Turn, lender run.Lender, o run.Options) (Outcome, error) {
	takeBack := MarkFolder(turn.Dir)
	first, err := playScenario(ctx, turn, lender, o)
	seen, asked := first.doubtful(t.Target.Accept, turn.Known, lender.Shares)
	isDisturbed := slices.ContainsFunc(asked, func(q verdict.Question) bool { return q.Kind == verdict.Disturbed })
	if err != nil || len(seen) == 0 && (!isDisturbed || turn.HasFailed || ctx.Err() != nil) {
		return first.Outcome, err
	}
	if err := takeBack(); err != nil {
		return Outcome{}, err
	}
	shortcuts := confirm.Shortcuts{Sleeps: turn.Known.Waits.Sleeps}
	lender.Known, o.Seed = turn.Known.AtRealSpeed(), o.Seed+replaySeed
	again, err := playScenario(ctx, turn, lender, o)
	exit := again.Exit(t.Target.Accept)
	switch {
	case exit == verdict.ExitViolated:
		return again.Outcome, err
	case len(seen) == 0:
	case first.afterFaults && exit == verdict.ExitHeld && len(shortcuts.Sleeps) == 0 && !slices.ContainsFunc(seen, isCostly):
		again.NotChecked = append(again.NotChecked, fmt.Sprintf("why %s failed %s after the faults of other stages. It passed when it ran again",
			turn.StageName, seen[0].Invariant))
	default:
		again.Ask(confirm.Ask(seen, shortcuts, ctx.Err() != nil))
	}
	// A run without a change that may be a second execution does not answer the question about it.
	again.Ask(slices.DeleteFunc(asked, func(q verdict.Question) bool { return q.Kind != verdict.AmbiguousPlace })...)
	return again.Outcome, err
}

// isCostly is false for a wrong answer, which a connection that an earlier fault has broken can explain.
func isCostly(v schedule.Violation) bool { return !invariant.Minor(v.Invariant) }

// traffic is one run of a scenario.
type traffic struct {
	Outcome
	afterFaults bool // of other stages, on the same testbed
}

func playScenario(ctx context.Context, turn Turn, lender run.Lender, o run.Options) (out traffic, _ error) {
	out.Name = turn.StageName
	judged, struck, err := run.On(ctx, lender, o)
	if err != nil {
		return out, err
	}
	out.Run, out.afterFaults = &judged, struck
	out.tickScenario(o.Scenario)
	return out, reports.Save(turn.Dir, judged)
}

// doubtful returns the violations that need a replay, and all questions. shared says that other stages have used the testbed.
func (t traffic) doubtful(accepted []target.Accepted, known calibration.Calibration, shared bool) (seen []schedule.Violation, _ []verdict.Question) {
	judged := combined.Result{Stages: []combined.Stage{t.Stage}, Accept: accepted}.Judge().Stages[0]
	if t.Run == nil || len(known.Waits.Sleeps) == 0 && (!shared || t.isSure()) {
		return nil, judged.Questions
	}
	for _, f := range judged.Findings {
		if result.Fails(f) && !slices.Contains(known.Proved, f.Invariant) {
			seen = append(seen, f.Violation)
		}
	}
	return seen, judged.Questions
}

// isSure reports whether a violation stands, whatever other stages have done before. Nothing excuses a second execution
// of a key, or a row of an always query.
func (t traffic) isSure() bool {
	return slices.ContainsFunc(t.Run.Verdict.Findings, func(f verdict.Finding) bool {
		namesKey := slices.ContainsFunc(f.Violations, func(v verdict.Violation) bool { return v.Key != "" })
		return f.Status == verdict.Violated && (f.Invariant == "always" || f.Invariant == "at-most-once" && namesKey)
	})
}
