package exploration

import (
	"context"
	"path/filepath"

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
	explore.AddSourceLines(ctx, x.stage, scenario, found, func(plays []explore.Play) {
		endsTest := result.DoublesOrLoses(found.Outcome.Violated...) && x.opts.series != nil && !x.opts.findsAll
		if endsTest || len(x.opts.Together) > 0 { // requests that run together end their work before the next schedule
			return
		}
		_, err := x.awaitWork(ctx, plays) // late work must not count for the next trial
		x.spoilt = x.spoilt || err != nil
	})
}
