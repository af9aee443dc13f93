package rig

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// OfControls saves and judges an exploration that has only the controls of the check. It needs no testbed. It plays no
// schedule, so its result cannot pass.
func OfControls(ctx context.Context, o Options, controls effect.Facts) (schedule.Result, error) {
	x, t := newRig(o), o.Target
	if err := x.openJournal(ctx); err != nil {
		return schedule.Result{}, err
	}
	whole := invariant.ExplorationFacts{Contract: t.StatedContract(), Effects: &controls}
	x.Record(Entry{Testbed: x.Testbed, Whole: &whole})
	j := invariant.JudgeExploration(whole)
	result := schedule.Result{
		Name: t.Name + ": a retry", Consumer: t.Consumes(), Network: unnamed.Network(t),
		Afterwards: j.Violated, Assumed: j.Assumed, NotChecked: j.NotChecked, Ledger: j.Ledger,
	}
	result.SetDoubts(j.Doubts())
	return result, x.closeJournal(ctx)
}
