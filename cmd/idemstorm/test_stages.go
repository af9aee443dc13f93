package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/scenarios"
)

// testStage is one part of `test`. run saves in dir what the command of the same job saves.
type testStage struct {
	name    string
	run     func(ctx context.Context, dir string, result *reports.Stage) error
	spares  float64 // share of the remaining time that it must leave to later stages
	leftOut string  // why it is no part of this test
}

// firstStages find the most mistakes in a second, as `make mistakes` counts them. The orders come before
// the scenarios, because their findings have the steps that conflict.
var firstStages = []string{"check", "pair", "explore", "answers", "variations", "race", "crash-points"}

func (s testStage) rank() int {
	at := slices.IndexFunc(firstStages, func(name string) bool { return s.name == name || strings.HasPrefix(s.name, name+"-") })
	if at < 0 {
		return len(firstStages)
	}
	return at
}

// plan lists the stages, the most productive first.
func (t *tester) plan() ([]testStage, error) {
	general, err := scenarios.General(t.target)
	if err != nil {
		return nil, err
	}
	unexplored := ""
	if t.target.Running() {
		unexplored = "the service runs already; write start instead of url"
	}
	stages := slices.Concat([]testStage{{name: "check", run: t.checkTarget}}, t.pairStages(unexplored), []testStage{
		{name: "explore", run: t.tryOrders, leftOut: unexplored},
		{name: "crash-points", run: t.tryCrashPoints, spares: 0.25, leftOut: unexplored},
	})
	if t.target.Running() || harness.CanVary(t.target) {
		stages = append(stages, testStage{name: "variations", run: t.tryVariations, leftOut: unexplored})
	}
	for _, s := range general {
		stage := testStage{name: s.Name, run: t.scenario(s)}
		if why := s.CheckTarget(t.target); why != nil {
			stage.leftOut = why.Error()
		}
		if s.Name != "mismatch" || stage.leftOut == "" || t.target.ClientsChooseKeys() { // otherwise no key has two bodies
			stages = append(stages, stage)
		}
	}
	slices.SortStableFunc(stages, func(a, b testStage) int { return a.rank() - b.rank() })
	return stages, t.selectStages(stages[1:])
}

// selectStages applies --only and --skip.
func (t *tester) selectStages(stages []testStage) error {
	var names []string
	var last *testStage
	for i := range stages {
		s := &stages[i]
		names = append(names, s.name)
		switch named := slices.Contains(t.only, s.name); {
		case named && s.leftOut != "":
			return fmt.Errorf("--only %s: %s", s.name, s.leftOut)
		case slices.Contains(t.skip, s.name), len(t.only) > 0 && !named:
			s.leftOut = "left out by --only or --skip"
		case s.leftOut == "":
			last = s
		}
	}
	for _, name := range slices.Concat(t.only, t.skip) {
		if !slices.Contains(names, name) {
			return fmt.Errorf("--only, --skip: %q is none of %s", name, strings.Join(names, ", "))
		}
	}
	if last == nil {
		return errors.New("--skip: no stage is left; skip fewer")
	}
	last.spares = 0
	return nil
}

func (t *tester) checkTarget(ctx context.Context, dir string, stage *reports.Stage) (err error) {
	if t.postgres, err = t.openPostgres(context.WithoutCancel(ctx)); err != nil { // it outlives this stage
		return err
	}
	err = harness.CheckTarget(ctx, t.postgres, t.target, dir, func(note harness.CheckNote) {
		switch text := printable(note.Text); note.Kind {
		case harness.Fails:
			stage.Open = append(stage.Open, text)
		case harness.Broken:
			stage.Suspected = append(stage.Suspected, text)
		default:
			stage.Notes = append(stage.Notes, text)
		}
	})
	if err != nil {
		return fmt.Errorf("%w (logs: %s)", err, dir)
	}
	stage.Fits = len(stage.Open) == 0
	return nil
}

func (t *tester) exploreOptions(dir string) harness.ExploreOptions {
	return harness.ExploreOptions{Target: t.target, BinDir: t.pgBin, FactsDir: dir, Quiet: 2 * time.Second}
}

// expectsFindings says that a stage must not stop at its first violation: an accepted one would hide the others.
func (t *tester) expectsFindings(stage string) bool {
	return slices.ContainsFunc(t.target.Accept, func(a target.Accepted) bool {
		return len(a.Stages) == 0 || slices.Contains(a.Stages, stage)
	})
}

func (t *tester) tryOrders(ctx context.Context, dir string, stage *reports.Stage) error {
	return t.searchOrders(ctx, t.exploreOptions(dir), "", stage)
}

// enoughPreemptions is the bound that a search must finish for a verdict.
const enoughPreemptions = 2

// searchOrders explores. flags are those with which `explore` does the same.
func (t *tester) searchOrders(ctx context.Context, o harness.ExploreOptions, flags string, stage *reports.Stage) error {
	dir := o.FactsDir
	x, clean, err := harness.OpenTemporaryExploration(ctx, o)
	if err != nil {
		return err
	}
	search := explore.Options{
		Reduce: true, Symmetry: true, Preemptions: explore.Rising, Time: t.searchTime(),
		KeepGoing: t.expectsFindings(stage.Name), Progress: func(explore.Progress) { t.show.Add(1) },
	}
	result, err := x.Explore(ctx, search)
	stage.OutOfTime = result.Took > search.Time && result.Next == nil
	cutShort := result.Took > search.Time && result.Preemptions != schedule.Unbounded && result.Preemptions < enoughPreemptions
	if err == nil && cutShort && t.budget == 0 && result.Exit() == verdict.ExitInconclusive {
		search.Preemptions, search.Time = enoughPreemptions, time.Until(t.deadline)/3 // this search ends by itself
		result, err = x.Explore(ctx, search)
		stage.OutOfTime = result.Took > search.Time
	}
	if search.KeepGoing && result.Exit() == verdict.ExitViolated {
		result.NotChecked = append(result.NotChecked, "two requests to one process, since the search before it has a finding")
	}
	if err == nil {
		result, err = x.Further(ctx, search, result)
	}
	result = harness.Redact(t.target, result)
	result.Command = "idemstorm explore " + harness.Quote(t.file) + flags
	if result.Schedule != nil {
		result.Reproduce = "idemstorm explore --replay " + harness.Quote(filepath.Join(dir, scheduleFile))
	}
	stage.Orders = &result
	return errors.Join(err, clean(), saveExploration(dir, result))
}

func (t *tester) tryCrashPoints(ctx context.Context, dir string, stage *reports.Stage) error {
	x, clean, err := harness.OpenTemporaryExploration(ctx, t.exploreOptions(dir).WithCrashLimits())
	if err != nil {
		return err
	}
	result, err := x.Crash(ctx, harness.CrashOptions{
		First: !t.all && !t.expectsFindings(stage.Name), ByClass: true,
		Progress: func(_, of int) {
			stage.Points = of
			t.show.Add(1)
		},
	})
	if err != nil {
		result.Open = append(result.Open, oneLine(err))
	}
	result = harness.Redact(t.target, result)
	result.Command = "idemstorm explore " + harness.Quote(t.file) + " --crash-points"
	stage.Crashes = &result
	return errors.Join(clean(), saveResult(dir, result), reports.SaveCrashHTML(dir, result))
}

func (t *tester) tryVariations(ctx context.Context, dir string, stage *reports.Stage) error {
	result, err := harness.Vary(ctx, t.postgres, t.target, dir)
	stage.Varied, stage.Reproduce = &result, "idemstorm test "+harness.Quote(t.file)+" --only "+stage.Name
	return errors.Join(err, saveResult(dir, result))
}

func (t *tester) scenario(s scenarios.Scenario) func(context.Context, string, *reports.Stage) error {
	return func(ctx context.Context, dir string, stage *reports.Stage) error {
		run, err := harness.Run(ctx, t.postgres, harness.Options{
			Scenario: s, Ref: s.Name, Target: t.target, Seed: t.seed, Among: true, Dir: dir, Progress: named{t.show, s.Name},
		})
		if err != nil {
			return err
		}
		stage.Run = &run
		return reports.Save(dir, run)
	}
}
