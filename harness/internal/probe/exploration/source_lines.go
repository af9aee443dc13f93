package exploration

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/stacks"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// offerSourceLines tells the stage how to read the stacks of the service.
func (x *system) offerSourceLines() {
	if preloads := testbed.Stacks(x.bed); preloads != nil {
		project := stacks.NewProject(x.bed.Target.WorkDir(), filepath.Dir(x.bed.Target.File()))
		explore.FindSourceLines(x.stage, explore.SourceLines{
			Preloads: preloads, Project: project, Groups: x.processGroups, Announce: x.tellBeforeLines,
		})
	}
}

func (x *system) processGroups() map[*explore.Process]int {
	groups := map[*explore.Process]int{}
	add := func(number int, r *target.Replica) {
		if p := x.gated[number]; p != nil && r.IsChild() && r.Running() {
			groups[p] = r.Process().PID()
		}
	}
	for i, server := range x.bed.Replicas {
		add(i+1, server)
	}
	for i, companion := range x.bed.Companions {
		add(-1-i, companion)
	}
	return groups
}

// addSourceLines follows the judgement of a search. found may be nil.
func (x *Exploration) addSourceLines(ctx context.Context, scenario explore.Scenario, found *schedule.Schedule) {
	if found == nil {
		return
	}
	explore.AddSourceLines(ctx, x.stage, scenario, found, x.afterLines(ctx, found.Outcome.Violated))
}

// addLinesOfRetry finds the source lines of work that a plain repetition does again. Such a finding has no schedule.
func (x *Exploration) addLinesOfRetry(ctx context.Context, r *schedule.Result) {
	isRepeated := func(v schedule.Violation) bool { return v.Repeated }
	if r.Schedule != nil || !slices.ContainsFunc(r.Afterwards, isRepeated) {
		return
	}
	scenario, err := x.Scenario()
	if err == nil { // the finding is complete without lines
		r.Repeated = explore.StepsWithLines(ctx, x.stage, scenario, r.Afterwards, x.afterLines(ctx, r.Afterwards))
	}
}

// afterLines ends the play that has looked for the lines of a finding.
func (x *Exploration) afterLines(ctx context.Context, violated []schedule.Violation) func([]explore.Play) {
	return func(plays []explore.Play) {
		endsTest := result.DoublesOrLoses(violated...) && x.opts.series != nil && !x.opts.findsAll // a reload waits for its work
		if endsTest || len(x.opts.Together) > 0 {                                                  // requests that run together end their work before the next schedule
			return
		}
		_, err := x.awaitWork(ctx, plays) // late work must not count for the next trial
		x.spoilt = x.spoilt || err != nil
	}
}

// LinesOfControls opens an exploration only for the lines of a result of OfControls. Whatever fails here leaves that
// result without lines.
func LinesOfControls(ctx context.Context, o ExploreOptions, r *schedule.Result) {
	const within = 30 * time.Second
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	logs, err := tempdir.New("idemstorm-explore-")
	if err != nil {
		return
	}
	defer func() { _ = logs.Remove() }()
	o.Dir, o.FactsDir = logs.Path, "" // the facts of that result must stay
	o.onlyLines = true
	x, err := OpenExploration(ctx, o)
	if err != nil {
		return
	}
	x.changed = true
	x.addLinesOfRetry(ctx, r)
	_ = x.Close(ctx)
}
