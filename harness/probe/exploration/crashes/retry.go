package crashes

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// This file sends one more retry after a crash point has had its success. No client owes that retry, so work that only
// it completes is lost.

// retriedPoint is what retryUnlessItHides needs of a crashRun.
type retriedPoint interface {
	lacksWork(context.Context) bool
	compareAsDone(context.Context) []effect.Difference
	mayLackOnlyKey(schedule.Outcome) bool
	mayBeLostWork(effect.Difference) bool
	IsCostly(invariant.ScheduleFacts) bool
	retryAfterSuccess(context.Context, explore.Case, []explore.Play) []explore.Play
}

// hiddenLosses has the places of each loss that such a retry has made up for.
type hiddenLosses [][]effect.Place

// retryUnlessItHides marks a point as hasty if the retry has made up for missing work. From then on, a point that
// lacks the same is judged without it. end ends the point once more.
func (h *hiddenLosses) retryUnlessItHides(ctx context.Context, x retriedPoint, c explore.Case, p *endedPoint, end func() error) error {
	lacksWork, before := x.lacksWork(ctx), x.compareAsDone(ctx)
	lacking := lackingPlaces(before)
	isSame := func(places []effect.Place) bool { return slices.Equal(places, lacking) }
	if slices.ContainsFunc(*h, isSame) || lacksWork && (len(lacking) == 0 || !x.mayLackOnlyKey(p.outcome)) {
		return nil
	}
	p.plays = x.retryAfterSuccess(ctx, c, p.plays)
	err := end()
	if err != nil || !lacksWork && !slices.ContainsFunc(before, x.mayBeLostWork) || x.IsCostly(p.facts) {
		return err
	}
	if !hidesLoss(before, x.compareAsDone(ctx)) {
		return nil
	}
	*h = append(*h, lacking)
	p.isHasty = true
	return nil
}

// hidesLoss compares the differences before and after the retry that follows a success.
//
// If that retry has doubled work, the missing change may only be the record of the key, and the doubled work is the
// finding. But such a record is a new row. If a pledge has stayed active, its client was told a success that is false,
// and the second letter only follows from the retry.
func hidesLoss(before, after []effect.Difference) bool {
	if slices.Equal(lackingPlaces(before), lackingPlaces(after)) {
		return false
	}
	isDoubled := func(d effect.Difference) bool { return d.More && d.Class == effect.Effect }
	isLostUpdate := func(d effect.Difference) bool { return !d.More && d.Class == effect.Effect && d.Existing }
	return !slices.ContainsFunc(after, isDoubled) || slices.ContainsFunc(before, isLostUpdate)
}

// mayBeLostWork reports whether a difference is a missing change that may be work.
func (x *crashRun) mayBeLostWork(d effect.Difference) bool {
	leaves := effect.Change{Store: d.Store}.Leaves()
	return d.Usual && !d.More && (d.Class == effect.Effect || leaves || d.Doubt != "")
}

// mayLackOnlyKey reports whether what is missing after a success may be the record of its key: the execution is there,
// and no job owes any work. Only a retry tells.
func (x *crashRun) mayLackOnlyKey(o schedule.Outcome) bool {
	hasJobs := len(x.Stage.Jobs()) > 0 || x.Bed.Target.Consumes()
	return !hasJobs && !x.Judge.NoExecutions && o.Executions == 1
}

// compareAsDone compares the open window with what its operations should have left.
func (x *crashRun) compareAsDone(ctx context.Context) []effect.Difference {
	if x.Window == nil {
		return nil
	}
	all := x.Window.Others
	all.Done++
	return x.Ops.Observer().CompareSoFar(ctx, all).Differences
}

func lackingPlaces(differences []effect.Difference) (places []effect.Place) {
	for _, d := range differences {
		if !d.More {
			places = append(places, d.Place)
		}
	}
	return places
}

// retryAfterSuccess shows whether a key was lost although its request has succeeded. That is asked last: a second
// execution would hide that the first one is gone.
func (x *crashRun) retryAfterSuccess(ctx context.Context, c explore.Case, plays []explore.Play) []explore.Play {
	plays[0] = x.WithRetry(ctx, c, plays[0])
	again := plays[0].Sent[len(plays[0].Sent)-1]
	if again.Status == 0 && time.Duration(again.DoneNS-again.SentNS) >= rig.AnsweredWithin-rig.LongEnough && ctx.Err() == nil {
		x.Judge.Note(invariant.Judgement{Open: []string{fmt.Sprintf(
			"after a fault, a key had its success, and one more retry got no answer within %v. A lock may have stayed", rig.AnsweredWithin)}})
	}
	if x.Keeper.OwesWarmUp() { // the request may have met a broken connection
		return x.AskUntilFinal(ctx, c, plays, rig.LongEnough)
	}
	return plays
}

// lacksWork reports whether work that follows its answer has had its time, and is not all there. If no row shows the
// key of an execution, it also reports whether nothing of the work was saved.
func (x *crashRun) lacksWork(ctx context.Context) bool {
	if x.Window == nil {
		return false
	}
	without, with := x.Window.Others, x.Window.Others
	with.Done++
	if x.Ops.Traits().WorksLate {
		return x.Observer.Lacks(ctx, with.Done)
	}
	return x.Judge.NoExecutions && x.Ops.Observer().CompareSoFar(ctx, with).OnlyUnsaved() && len(x.Ops.Observer().CompareSoFar(ctx, without).Effects()) == 0
}

// endedPoint is what a crash point has left.
type endedPoint struct {
	plays   []explore.Play
	ended   operation.Result
	facts   invariant.ScheduleFacts
	outcome schedule.Outcome

	isLikeRepetition bool // see invariant.ScheduleFacts
	isHasty          bool // see operation.Finding
}
