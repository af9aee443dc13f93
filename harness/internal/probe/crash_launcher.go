package probe

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/facts/result"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/internal/sandbox/shortcut"
)

// confirmWithLauncher repeats only the crash points that have failed, on processes that their whole command starts.
// Unless they all fail again, the stage runs once more, which costs a run of the launcher for each of its kills.
func (t *Test) confirmWithLauncher(ctx context.Context, turn Turn, o exploration.CrashOptions, found schedule.CrashResult) {
	use := shortcut.In(ctx)
	if use == nil || !use.Taken() || turn.Pool.Reloaded() || ctx.Err() != nil {
		return
	}
	names := pointsToConfirm(found, use.Confirmed())
	if len(names) == 0 {
		return
	}
	use.Forbid()
	turn.Dir, turn.Learn = "", func(calibration.Calibration) {} // a part of the points says nothing about the others
	again, err := exploration.CrashInParts(ctx, t.crashOptions(turn), exploration.OnlyAt(o, names), 1)
	if err != nil || again == nil { // the next run of the stage meets that error too
		return
	}
	for _, p := range again.Points {
		for _, v := range p.Outcome.Violated {
			use.Confirm(v.Invariant)
		}
	}
}

// pointsToConfirm names the first point for each failed check that is not confirmed. It names none if no work is doubled
// or lost, since such a stage may stand as it is, or if a check has no point that could be repeated.
func pointsToConfirm(found schedule.CrashResult, confirmed []string) (names []string) {
	harms := false
	for _, p := range found.Points {
		harms = harms || result.DoublesOrLoses(p.Outcome.Violated...)
		for _, v := range p.Outcome.Violated {
			if !slices.Contains(confirmed, v.Invariant) {
				confirmed = append(confirmed, v.Invariant)
				names = schedule.AddNew(names, schedule.NameOf(p))
			}
		}
	}
	lacksPoint := func(v schedule.Violation) bool { return !slices.Contains(confirmed, v.Invariant) }
	if !harms || slices.Contains(names, "") || slices.ContainsFunc(found.Afterwards, lacksPoint) {
		return nil
	}
	return names
}
