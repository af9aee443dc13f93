package search

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// ReplayResult is what a saved schedule shows now.
type ReplayResult struct {
	Schedule *schedule.Schedule // as it was played now; nil if the server sends other statements
	// Changed says how the statements differ. Instead of the schedule, all orders with as many preemptions at most were played: Around is their result.
	Changed string
	Around  *schedule.Result
}

// Exit is the command's exit code.
func (r ReplayResult) Exit() int {
	if r.Around != nil {
		return r.Around.Exit()
	}
	return result.Outcome{Findings: make([]result.Finding, len(r.Schedule.Outcome.Violated)), Coverage: result.Coverage{Tested: true}}.Exit()
}

// Replay plays a saved schedule again. A service that was mended sends other statements, as a rule. Then the schedule no longer fits, and Replay plays
// the orders around it.
func (x *Searcher) Replay(ctx context.Context, saved *schedule.Schedule) (r ReplayResult, err error) {
	scenario, err := x.scenarioOf(saved)
	if err == nil {
		r.Schedule, err = explore.Replay(ctx, x.System(scenario), saved)
	}
	if !errors.Is(err, explore.ErrDiverged) {
		return r, err
	}
	r = ReplayResult{Changed: err.Error()}
	if changed := (*explore.Changed)(nil); errors.As(err, &changed) {
		r.Changed = changed.Error()
	}
	around, err := x.Explore(ctx, explore.Options{Preemptions: max(1, saved.Preemptions), Reduce: true, Symmetry: true})
	r.Around = &around
	return r, err
}

// TargetOf finds the target file of a schedule that was loaded from a file. A relative path begins at the schedule's own directory.
func TargetOf(s *schedule.Schedule, file string) string {
	return s.TargetFrom(filepath.Dir(file))
}
