package exploration

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// This file has what a search tells the other stages of its test.

// previewSchedules are enough for one race: the first may be that of two requests in turn.
const previewSchedules = 2

// Preview plays one race if each schedule waits for a job. holds reports that it has, with neither a finding nor a doubt.
// found is the result of the whole search if that race has a finding; otherwise nil.
func Preview(ctx context.Context, x *Exploration, o explore.Options) (holds bool, found *schedule.Result, _ error) {
	if !x.hasWorkingJob() || x.failsInControls() || len(x.judge.Always) > 0 { // a row of always shows only once
		return false, nil, nil
	}
	scenario, err := x.Scenario()
	if err != nil {
		return false, nil, err
	}
	result, err := x.search(ctx, scenario, explore.Preview(o, previewSchedules))
	hasFinding := func() bool { return result.Violating+len(result.Afterwards) > 0 }
	if err == nil && !hasFinding() && x.known.Snapshot().KeepsWaiting { // crash points must know each answer of a claim
		o := o
		o.Hurried = true
		result, err = x.search(ctx, scenario, o)
	}
	if err == nil && hasFinding() {
		result, err = x.afterRequests(ctx, o, result)
		return false, &result, err
	}
	return err == nil && len(result.Open)+len(result.Unseen) == 0, nil, err
}

// NoteOrdered takes the result of the search among duplicates.
func NoteOrdered(x *Exploration, r schedule.Result) {
	x.learn(calibration.Calibration{OrderedAll: r.Exit() == verdict.ExitHeld && x.reachesAll()})
}
