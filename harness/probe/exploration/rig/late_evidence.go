package rig

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// noteLate says that the evidence of an execution may come a moment after its answer.
func (x *Rig) noteLate() {
	x.LateEvidence = true
	x.Ops.Adopt(wait.Timing{LateEvidence: true})
}

// isPrompt reports whether nothing is known to follow an answer.
func (x *Rig) isPrompt() bool {
	c := x.checked()
	return c.Prompt() && c.Silent() && !x.LateEvidence
}

// ReadEvidence returns the facts of a trial that has ended. Late evidence is read again while a success lacks it.
func (x *Rig) ReadEvidence(
	ctx context.Context, c explore.Case, plays []explore.Play, beside explore.SideEffects,
) (facts invariant.ScheduleFacts, outcome schedule.Outcome, err error) {
	mayCome := x.LateEvidence && slices.ContainsFunc(plays, func(p explore.Play) bool {
		return slices.ContainsFunc(p.Sent, func(a explore.Attempt) bool { return contract.Success(a.Status) })
	})
	wait.ForLateWrite(ctx, func() bool {
		facts, outcome, err = x.Judge.Read(ctx, c, plays, beside)
		mayCome = mayCome && err == nil && len(facts.Evidence.Orders) == 0
		return mayCome
	})
	if mayCome { // a wait that was cut short shows no loss
		err = ctx.Err()
	}
	return facts, outcome, err
}
