package probe

import (
	"context"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/confirm"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/scenarios"
)

// The requests of a scenario meet by chance, so its traffic is one trial. This file confirms what that trial shows.

// replaySeed gives a replay keys of its own.
const replaySeed = 1 << 40

// runConfirmed plays a scenario, and once more if something else than the service may explain its result.
func (t *Test) runConfirmed(ctx context.Context, turn Turn, lender run.Lender, o run.Options) (Outcome, error) {
	takeBack := MarkFolder(turn.Dir)
	first, err := playScenario(ctx, turn, lender, o)
	seen, asked := first.doubtful(t.Target, turn.Known, lender.Shares)
	isDisturbed := slices.ContainsFunc(asked, func(q result.Question) bool { return q.Kind == result.Disturbed })
	if err != nil || len(seen) == 0 && (!isDisturbed || turn.HasFailed || ctx.Err() != nil) {
		return first.Outcome, err
	}
	if err := takeBack(); err != nil {
		return Outcome{}, err
	}
	shortcuts := confirm.Shortcuts{Sleeps: turn.Known.Waits.Sleeps}
	lender.Known, o.Seed = turn.Known.AtRealSpeed(), o.Seed+replaySeed
	if twinned := target.Twinned(o.Target); len(twinned) > 0 && slices.ContainsFunc(seen, confirm.IsCostly) {
		shortcuts.Twinned, o.Target, lender.Shares = twinned, target.WithoutTwins(o.Target), false
	}
	again, err := playScenario(ctx, turn, lender, o)
	exit := again.Exit(t.Target.Accept)
	switch {
	case exit == verdict.ExitViolated:
		return again.Outcome, err
	case len(seen) == 0:
	case first.afterFaults && exit == verdict.ExitHeld && len(shortcuts.Sleeps) == 0 && !slices.ContainsFunc(seen, confirm.IsCostly):
		again.NotChecked = append(again.NotChecked, fmt.Sprintf("why %s failed %s after the faults of other stages. It passed when it ran again",
			turn.StageName, seen[0].Invariant))
	default:
		again.Ask(confirm.Ask(seen, shortcuts, ctx.Err() != nil))
	}
	// A run without a change that may be a second execution does not answer the question about it.
	again.Ask(slices.DeleteFunc(asked, func(q result.Question) bool { return q.Kind != result.AmbiguousPlace })...)
	return again.Outcome, err
}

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
	return out, verdict.Save(turn.Dir, judged)
}

// doubtful returns the violations that need a replay, and all questions. shared says that other stages have used the testbed.
func (t traffic) doubtful(of target.Target, known calibration.Calibration, shared bool) (seen []schedule.Violation, _ []result.Question) {
	judged := combined.Result{Stages: []combined.Stage{t.Stage}, Accept: of.Accept}.Judge().Stages[0]
	if t.Run == nil {
		return nil, judged.Questions
	}
	hasShortcut := len(known.Waits.Sleeps) > 0 || shared && !t.isSure()
	for _, f := range judged.Findings {
		mayRestOnTwins := len(target.Twinned(of)) > 0 && confirm.IsCostly(f.Violation)
		if (hasShortcut || mayRestOnTwins) && result.Fails(f) && !slices.Contains(known.Proved, f.Invariant) {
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
		return f.Status == result.Violated && (f.Invariant == "always" || f.Invariant == "at-most-once" && namesKey)
	})
}

// tickScenario follows a run. One whose faults have missed the traffic is inconclusive by itself.
func (o *Outcome) tickScenario(s scenarios.Scenario) {
	if o.Run.Counts.Keys == 0 {
		return
	}
	o.tick(duty.Race, s.Name == "race")
	o.tick(duty.Failure, kills(s))
	o.tick(duty.Takeover, s.Name == "stalled-worker")
	o.tick(duty.Neighbour, o.Run.Consumer && s.Name == "outage")
}

func kills(s scenarios.Scenario) bool {
	return slices.ContainsFunc(s.Faults, func(f fault.Spec) bool { return f.Kind == "replica-kill" })
}
