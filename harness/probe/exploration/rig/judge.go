package rig

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
)

// JudgeSchedule saves the facts of a schedule or a crash point, and returns the rules that they break.
func (x *Rig) JudgeSchedule(f invariant.ScheduleFacts) []schedule.Violation {
	return x.KeepSchedule(f, x.JudgeFacts(f))
}

// JudgeFacts saves nothing.
func (x *Rig) JudgeFacts(f invariant.ScheduleFacts) invariant.Judgement {
	var model *effect.Model
	if f.Changes != nil || f.Unjudged != nil || len(f.Calls) > 1 && x.Observer.Active() { // it knows the subjects of mails
		model = x.Observer.Model()
	}
	return invariant.JudgeSchedule(x.Contract, model, f)
}

// KeepSchedule saves facts with their judgement, and returns its violations.
func (x *Rig) KeepSchedule(f invariant.ScheduleFacts, j invariant.Judgement) []schedule.Violation {
	x.Record(Entry{Testbed: x.Testbed, Schedule: &f})
	x.Judge.Note(j)
	if f.Changes != nil { // then schedules are judged one at a time
		x.doubts = schedule.AddNew(x.doubts, j.Open...)
	}
	for i, v := range j.Violated {
		if marks := x.Logs.Load(); v.Minor && marks != nil {
			x.awaitsLog.Do(wait.ForLog)
			j.Violated[i].Witness = &schedule.Witness{Log: marks.Since(explore.FailedStatements(x.Stage)...)}
		}
	}
	return j.Violated
}

// Preview judges facts with the open window, and saves nothing. isNews says that they show anything that no schedule or
// crash point before has.
func (x *Rig) Preview(ctx context.Context, f invariant.ScheduleFacts, plays []explore.Play, executions int) (j invariant.Judgement, isNews bool) {
	if !x.Observer.Active() || x.Window == nil {
		return j, true
	}
	operations := x.countOperations(ctx, x.Window, plays, executions)
	changes := x.Ops.Changes(ctx)
	changes.Operations, f.Changes = operations, &changes
	model := x.Observer.Model()
	j = invariant.JudgeSchedule(x.Contract, model, f)
	isNew := func(why string) bool { return !slices.Contains(x.doubts, why) }
	return j, len(j.Violated) > 0 || slices.ContainsFunc(j.Open, isNew) || slices.ContainsFunc(model.Compare(changes).Differences, x.isNew)
}

// IsCostly reports whether facts break a rule that costs money, whatever the effects are.
func (x *system) IsCostly(f invariant.ScheduleFacts) bool {
	return invariant.JudgeSchedule(x.Contract, nil, f).Costly()
}

// NeedsChanges reports whether the effects can change the verdict. Beside an accepted harm, they may show a new one.
func (x *system) NeedsChanges(f invariant.ScheduleFacts) bool {
	return slices.ContainsFunc(x.Opts.Target.Accept, combined.HasHarms) || !x.IsCostly(f)
}

// JudgeWhole saves and judges what no single schedule shows, and adds the coverage of all schedules.
func (x *Rig) JudgeWhole() invariant.Judgement {
	f := x.Facts
	if f.Contract = x.Contract; x.Observer != nil {
		effects := x.Observer.Facts()
		f.Effects = &effects
	}
	j := invariant.JudgeExploration(f)
	var withheld []string
	j.Violated = slices.DeleteFunc(j.Violated, func(v schedule.Violation) bool {
		isOfAllTrials := v.Invariant == "always" || v.Invariant == "money-conserved"
		if isOfAllTrials && x.Findings.Withhold(v) {
			withheld = append(withheld, v.Invariant)
		}
		return slices.Contains(withheld, v.Invariant)
	})
	x.Record(Entry{Testbed: x.Testbed, Whole: &f, OneProcess: x.OrdersMemory(), Unproved: x.Findings.Unproved(), Withheld: withheld})
	j.Add(invariant.Judgement{Assumed: x.assumedOfAnswers(), NotChecked: x.Judge.NotChecked(), Ledger: x.Judge.Ledger()})
	return j
}

// DoubtsOfWhole adds to the doubts of a judgement what searches and crash points both cannot see.
func (x *Rig) DoubtsOfWhole(j invariant.Judgement) verdict.Doubts {
	late, unclear := result.AskEach(result.LateWork, x.Jobs.UnorderedWork()...), result.AskEach(result.Unordered, x.Unclear...)
	var broken []result.Question
	if !x.InSeries() { // a test asks once for all its stages
		broken = combined.AskAboutBroken(target.BrokenCompanions(x.Opts.Target))
	}
	return verdict.Ask(slices.Concat(broken, late, x.notCounted(), x.NoSteps(), x.Findings.AskAboutUnproved())...).Add(j.Doubts()).Add(verdict.Ask(unclear...))
}

// ReadEnd reads what all schedules together have left: forgotten transactions, and the money of each user.
func (x *recorder) ReadEnd(ctx context.Context) (err error) {
	if database := x.Bed.Inspector(); database != nil && len(x.Bed.Companions) == 0 {
		x.Facts.LeftOpen, err = database.LeftOpen(ctx, 0)
		if len(x.Facts.LeftOpen) > 0 && service.Pause(ctx, service.OpenTooLong) == nil {
			x.Facts.LeftOpen, err = database.LeftOpen(ctx, service.OpenTooLong)
		} else {
			x.Facts.LeftOpen = nil
		}
	}
	if err != nil || x.Opening == nil {
		return err
	}
	set, err := evidence.Read(ctx, x.Bed.EvidenceDSN(), x.Bed.Target.Evidence.Queries())
	if err == nil {
		x.Facts.Accounts = &evidence.Set{Opening: x.Opening, Closing: set.Closing, Orders: set.Orders}
	}
	return err
}
