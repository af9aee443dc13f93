package explore

import (
	"context"
	"slices"
)

// Each kill costs a start. Before the first durable effect, a kill leaves nothing, so the retry is a new request. After
// the last one, the retry is a duplicate at another process. Only a kill between two effects leaves a state of its own.

// OuterKills says which of the other two kills a plan needs too.
type OuterKills struct{ BeforeFirst, AfterLast bool }

// ChooseKills is called when the steps are known. hasInner says that a kill will strike between two durable effects.
type ChooseKills func(ctx context.Context, hasInner bool) (OuterKills, error)

// WithInnerKills returns a plan that kills between two durable effects, and where choose says. It must have ByClass.
func WithInnerKills(p CrashPlan, choose ChooseKills) CrashPlan {
	p.kills = choose
	return p
}

// WorksAfterAnswer reports whether a server sends steps after it has answered.
func WorksAfterAnswer(s *Stage) bool { return s.after > 0 }

// chooseKills takes the kills out of a round that the plan does not need.
func (c *crash) chooseKills(ctx context.Context, round []plannedPoint) ([]plannedPoint, error) {
	if c.plan.kills == nil {
		return round, nil
	}
	hasInner := slices.ContainsFunc(round, func(p plannedPoint) bool {
		before, after := p.effectsAround(c.named)
		return p.fault.Fatal && before && after
	})
	outer, err := c.plan.kills(ctx, hasInner)
	return slices.DeleteFunc(round, func(p plannedPoint) bool {
		before, after := p.effectsAround(c.named)
		return p.fault.Fatal && (!before && !outer.BeforeFirst || !after && !outer.AfterLast)
	}), err
}

// effectsAround reports whether a durable effect comes before the fault of a point, and whether one comes after it.
func (p plannedPoint) effectsAround(steps []namedStep) (before, after bool) {
	done := p.step
	if p.fault.Late {
		done++
	}
	isDurable := func(s namedStep) bool { return s.durable }
	return slices.ContainsFunc(steps[:done], isDurable), slices.ContainsFunc(steps[done:], isDurable)
}
