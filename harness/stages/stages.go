package stages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/internal/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/probe/variation"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/pool"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/scenarios"
)

func (t *Test) checkTarget(ctx context.Context, dir string, stage *attempt) (err error) {
	err = t.check(ctx, t.o.Target, dir, &stage.Stage, func(s preflight.Serving) {
		stage.outside, stage.premature, stage.startTook = s.OtherStores, s.Premature, s.StartTook
		stage.more = moreAtOnce(t.o.Target, s)
		t.noteServing(s)
	})
	if err != nil || stage.Fits || t.o.Target.Contract.Profile == "" || t.wantsAnswer(stage.Questions) {
		return err
	}
	// The check ends at a replay that differs from the contract. If the file fits otherwise, the service has broken a promise.
	lenient, again := t.o.Target, combined.Stage{Name: stage.Name}
	lenient.Contract.Replay = target.Replay{Does: "anything", Marker: "none"}
	if t.check(ctx, lenient, dir, &again, nil) == nil && again.Fits {
		again.Suspected = slices.Concat(stage.Open, again.Suspected)
		stage.Stage = again
	}
	return nil
}

func (t *Test) check(ctx context.Context, of target.Target, dir string, stage *combined.Stage, serves func(preflight.Serving)) error {
	var controls *preflight.Controls
	fits := true
	l := preflight.Listener{Propose: func(preflight.Proposal) {}, Serves: serves}
	l.Ask = func(kind harness.CheckNoteKind, q verdict.Question) {
		stage.Ask(harness.Redact(of, q))
		if fits = fits && kind != harness.Fails; kind == harness.Conflicts {
			// It is asked once: otherwise each stage would wait in vain for the final answer to each key.
			t.o.Target.Contract.Replay.Does, t.o.Target.Contract.Replay.Status = string(contract.Refuses), contract.ConflictStatuses()
		}
	}
	l.Say = func(note harness.CheckNote) {
		switch note.Kind {
		case harness.Fails, harness.Conflicts:
			l.Ask(note.Kind, verdict.Question{Kind: verdict.Misfit, Text: note.Text})
		case harness.Broken:
			stage.Suspected = append(stage.Suspected, harness.Redact(of, note.Text))
		default:
			stage.Notes = append(stage.Notes, harness.Redact(of, note.Text))
		}
	}
	l.Controlled = func(c preflight.Controls) bool {
		controls = &c
		stage.Ask(harness.Redact(of, c.Questions)...)
		if t.wantsAnswer(stage.Questions) {
			return false
		}
		t.show(stage.Questions)
		return true
	}
	err := t.calibrate(ctx, of, dir, l)
	if err = errors.Join(err, of.Redactor().Logs(dir)); controls != nil {
		c := harness.Redact(of, *controls)
		stage.Ledger, stage.NotChecked, err = c.Ledger, c.NotChecked, errors.Join(err, c.Save(dir))
	}
	if err = of.Redactor().Error(err); err != nil {
		return fmt.Errorf("%w (logs: %s)", err, dir)
	}
	stage.Fits = fits
	return nil
}

// calibrate runs the check on the testbed that the next probe needs.
func (t *Test) calibrate(ctx context.Context, of target.Target, dir string, l preflight.Listener) error {
	if !pool.Applies(of) {
		return preflight.CheckTarget(ctx, t.pool, nil, of, dir, l)
	}
	settled, err := of.With(scenarios.Scenario{}.Subject, "")
	o := pool.TrafficOptions(settled)
	if slices.ContainsFunc(t.stages, func(p probe) bool { return p.kind.explores() && p.leftOut == "" }) {
		o, err = t.series.TestbedOptions(t.exploreOptions(dir))
	}
	if err != nil {
		return err
	}
	o.Dir = dir
	return preflight.CheckTarget(ctx, t.pool, &o, of, dir, l)
}

// inSeries lets an exploration of duplicates borrow its testbed, if its probe may.
func (t *Test) inSeries(o harness.ExploreOptions, stage *attempt) harness.ExploreOptions {
	if !stage.borrows {
		return t.series.Apart(o)
	}
	return t.series.Join(o)
}

func (t *Test) exploreOptions(dir string) harness.ExploreOptions {
	return harness.ExploreOptions{Target: t.o.Target, BinDir: t.o.BinDir, FactsDir: dir, Quiet: 2 * time.Second}
}

// expectsFindings says that a stage must not stop at its first violation: an accepted one would hide the others.
func (t *Test) expectsFindings(stage string) bool {
	return slices.ContainsFunc(t.o.Target.Accept, func(a target.Accepted) bool {
		return len(a.Stages) == 0 || slices.Contains(a.Stages, stage)
	})
}

func (t *Test) tryOrders(ctx context.Context, dir string, stage *attempt) error {
	return t.search(ctx, t.inSeries(t.exploreOptions(dir), stage), "", stage)
}

// searchOrders is search on a testbed of its own.
func (t *Test) searchOrders(ctx context.Context, o harness.ExploreOptions, flags string, stage *attempt) error {
	return t.search(ctx, t.series.Apart(o), flags, stage)
}

// enoughPreemptions is the bound that a search must finish for a verdict.
const enoughPreemptions = 2

// firstOrders bounds the schedules that a search has to itself. Usually they end earlier, with those of one preemption.
const firstOrders = 30

// search explores. flags are those with which `explore` does the same.
func (t *Test) search(ctx context.Context, o harness.ExploreOptions, flags string, stage *attempt) error {
	dir := o.FactsDir
	x, clean, err := harness.OpenTemporaryExploration(ctx, o)
	if err != nil {
		return err
	}
	search := explore.Options{
		Reduce: true, Symmetry: true, Preemptions: explore.Rising, Time: t.searchTime(),
		KeepGoing: t.expectsFindings(stage.Name), PastMinor: true,
	}
	if t.o.Time == 0 {
		search.Latest = time.Now().Add(search.Time + (time.Until(t.deadline)-search.Time)/3)
	}
	beginFurther := sync.OnceFunc(func() {
		if !search.KeepGoing {
			exploration.BeginFurther(ctx, x, search)
		}
	})
	search.Progress = func(p explore.Progress) {
		stage.show.Add(1)
		if p.Preemptions >= enoughPreemptions || p.Schedules >= firstOrders {
			stage.getUnderWay()
		}
		if stage.wide() {
			beginFurther()
		}
	}
	if stage.waits > 0 {
		beginFurther()
	}
	result, err := x.Explore(ctx, search)
	if stage.OutOfTime = result.Took > search.Time && result.Next == nil; t.o.Time == 0 {
		stage.OutOfTime = time.Now().After(search.Latest)
	}
	if search.KeepGoing && search.EndsAt(result) {
		result.NotChecked = append(result.NotChecked, "two "+t.o.Target.Words().Attempts+" to one process, since the search before it has a finding")
	}
	if err == nil && !search.EndsAt(result) {
		stage.getUnderWay()
	}
	if err == nil {
		result, err = x.Further(ctx, search, result)
	}
	result = harness.Redact(t.o.Target, result)
	result.Command = "idemstorm explore " + harness.Quote(t.o.File) + flags
	if result.Schedule != nil {
		result.Reproduce = replayCommand(dir)
	}
	stage.Orders, stage.outside = &result, x.UsesOtherStores()
	return errors.Join(err, clean(), reports.SaveExploration(dir, result))
}

func (t *Test) tryCrashPoints(ctx context.Context, dir string, stage *attempt) error {
	found, err := exploration.CrashInParts(ctx, t.inSeries(t.exploreOptions(dir).WithCrashLimits(), stage), harness.CrashOptions{
		First: !t.o.All && !t.expectsFindings(stage.Name), ByClass: true, Fill: t.o.Time / 2,
		Progress: func(_, of int) {
			stage.Points = of
			stage.show.Add(1)
		},
	}, crashTestbeds(t.o.Target, *t.serving.Load(), stage))
	if found == nil {
		return err
	}
	result := *found
	if err != nil {
		result.Open = append(result.Open, t.oneLine(err))
	}
	result = harness.Redact(t.o.Target, result)
	result.Command = "idemstorm explore " + harness.Quote(t.o.File) + " --crash-points"
	stage.Crashes = &result
	return errors.Join(reports.SaveResult(dir, result), reports.SaveCrashHTML(dir, result))
}

func (t *Test) tryVariations(ctx context.Context, dir string, stage *attempt) error {
	stage.reused = stage.borrows && t.pool.Calibrated()
	traffic := pool.Traffic{Target: t.o.Target, Dir: dir, Plan: t.o.Seed - 1, Own: !stage.reused}
	facts, err := variation.Run(ctx, t.pool, traffic, stage.reused && stage.covered)
	var result verdict.Variations
	if err = errors.Join(err, variation.RemoveFacts(dir)); facts != nil {
		result = variation.Judge(*facts)
		err = errors.Join(err, variation.SaveFacts(dir, harness.Redact(t.o.Target, *facts), result))
	}
	secrets := t.o.Target.Redactor()
	err = secrets.Error(errors.Join(err, secrets.Logs(dir)))
	result = harness.Redact(t.o.Target, result)
	stage.Varied, stage.Reproduce = &result, testCommand(t.o.File)+" --only "+stage.Name
	return errors.Join(err, reports.SaveResult(dir, result))
}

// scenario makes the probe of a scenario. Its seed gives it keys of its own.
func (t *Test) scenario(s scenarios.Scenario, seed uint64) func(context.Context, string, *attempt) error {
	return func(ctx context.Context, dir string, stage *attempt) (err error) {
		if s.StrikesOnly(t.pool.Unused()) {
			stage.NotRun, stage.LeftOut = "the service has sent nothing to the store that it strikes", true
			return nil
		}
		o := run.Options{Scenario: s, Ref: s.Name, Target: t.o.Target, Seed: seed, Among: true, Dir: dir, Progress: stage.show}
		if stage.reused = stage.borrows && t.pool.Calibrated() && run.CanShare(s.Faults); stage.reused && stage.covered {
			o.Scenario = s.WithoutCrashPoints()
		}
		var judged verdict.Run
		judged, stage.struck, err = run.On(ctx, run.Place{Pool: t.pool, Shares: stage.reused, Last: stage.last}, o)
		if err != nil {
			return err
		}
		stage.Run = &judged
		return reports.Save(dir, judged)
	}
}
