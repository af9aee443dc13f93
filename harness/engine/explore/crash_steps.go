package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
)

// A crash point finds its step by name. So other steps may come and go before it, such as a read that refreshes a cache.

// pointTries is how often a request is played again when it did not take the same steps as before.
const pointTries = 4

type pointNamer struct{ names *namer }

// newPointNamer names steps by their words, in any order. A process that was started again may list the same columns in
// another order, as a set of Python does. It may also send a whole script in place of its hash.
func newPointNamer() pointNamer {
	n := newNamer()
	n.spell = func(text string) string {
		words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",()", r) })
		slices.Sort(words)
		return strings.Join(words, " ")
	}
	return pointNamer{n}
}

func (n pointNamer) take(s schedule.Step) namedStep {
	named := n.names.take(drivers.Warm(s))
	named.Step = s
	return named
}

// nameSteps plays the first actor without a fault until it takes the same steps twice. The first request after an earlier
// fault may still notice a broken connection, and a timer may fall into any other. If only its durable effects repeat,
// the steps of both count.
func (c *crash) nameSteps(ctx context.Context) error {
	var played [][]namedStep
	stable, varying, between := false, 0, 0
	c.known = map[string]bool{}
	for try := 0; try < pointTries && (!stable || varying > 0); try++ {
		now, err := c.playAlone(ctx)
		if err != nil {
			return err
		}
		for _, step := range now {
			c.known[step.name] = true
		}
		for n, before := range played {
			if common, others, repeats := compareSteps(before, now); !stable || repeats && len(common) >= len(c.named) {
				c.named, stable, varying = common, repeats, others
				between = countOthers(slices.Concat(played[n+1:]...), slices.Concat(before, now))
			}
		}
		played = append(played, now)
		if try == 0 && c.plan.Short && c.stage.wasPlayed(now) {
			c.named, stable = now, true
		}
	}
	attempt := c.stage.words().Attempt
	if len(c.known) == 0 {
		c.noteNoSteps()
	}
	if !stable {
		c.open("the " + attempt + " did not have the same durable effects twice when nothing failed")
	}
	if varying += between; varying > 0 {
		c.result.NotChecked = append(c.result.NotChecked, fmt.Sprintf("faults at %d steps that not every %s takes", varying, attempt))
	}
	for _, step := range c.named {
		c.result.Steps = append(c.result.Steps, c.stage.withWholeFootprint(step.Step))
	}
	c.plan.Faults = slices.Clone(c.plan.Faults)
	for i := range c.plan.Faults {
		c.plan.Faults[i].work = slices.IndexFunc(c.named, func(s namedStep) bool { return s.Role == "" })
	}
	return nil
}

// compareSteps returns the steps that two requests have both taken, and counts the others. repeats says that none of
// those is durable.
func compareSteps(before, now []namedStep) (common []namedStep, others int, repeats bool) {
	both, count := slices.Concat(before, now), map[string]int{}
	for _, step := range both {
		count[step.name]++
	}
	once := func(s namedStep) bool { return count[s.name] == 1 }
	common = slices.DeleteFunc(slices.Clone(now), once)
	return common, len(both) - 2*len(common), !slices.ContainsFunc(both, func(s namedStep) bool { return s.durable && once(s) })
}

// countOthers counts the different steps that are none of the known ones.
func countOthers(steps, known []namedStep) int {
	others := map[string]bool{}
	for _, step := range steps {
		others[step.name] = true
	}
	for _, step := range known {
		delete(others, step.name)
	}
	return len(others)
}

// playAlone plays the first actor once without a fault.
func (c *crash) playAlone(ctx context.Context) (steps []namedStep, err error) {
	r, err := c.stage.begin(ctx, c.scenario)
	if err != nil {
		return nil, err
	}
	names := newPointNamer()
	step, _, err := r.first(ctx)
	for err == nil && step != nil {
		steps = append(steps, names.take(*step))
		if err = r.Release(*step); err == nil {
			step, _, err = r.first(ctx)
		}
	}
	return steps, errors.Join(err, r.releaseAll(ctx))
}

// reach brings the first actor to its n-th step, from 0. If that does not come, it returns nil and the steps that did.
func (c *crash) reach(ctx context.Context, r *scheduleRun, n int) (_ *schedule.Step, instead []namedStep, _ error) {
	for names := newPointNamer(); ; {
		step, m, err := r.first(ctx)
		if err != nil {
			return nil, nil, err
		}
		if c.open(m.Notes...); m.parallel {
			c.result.NotChecked = schedule.AddNew(c.result.NotChecked, ownOrders)
		}
		for _, answer := range m.Unseen {
			if answer.Actor > 0 { // the first one may have met a connection that an earlier fault has broken, and is tried again
				c.open(c.scenario.Actors[answer.Actor].Name + " was answered without a statement: it was not waiting in the database when the fault was injected")
			}
		}
		if step == nil {
			return nil, instead, nil
		}
		if instead = append(instead, names.take(*step)); instead[len(instead)-1].name == c.named[n].name {
			return step, nil, nil
		}
		switch err := r.Release(*step); {
		case errors.Is(err, ErrDiverged):
			return nil, nil, nil
		case err != nil:
			return nil, nil, err
		}
	}
}

// didWithout reports whether a request has had all its durable effects without some step, and took no new one in its place.
func (c *crash) didWithout(took []namedStep) bool {
	missing := func(s namedStep) bool {
		return s.durable && !slices.ContainsFunc(took, func(t namedStep) bool { return t.name == s.name })
	}
	isNew := func(s namedStep) bool { return !c.known[s.name] }
	return len(took) > 0 && !slices.ContainsFunc(c.named, missing) && !slices.ContainsFunc(took, isNew)
}

// noteMissed says that a point could not run. That leaves the result open, unless requests do without its step, and the
// same fault strikes another step of its class.
func (c *crash) noteMissed(p plannedPoint, didWithout bool) {
	attempt := c.stage.words().Attempt
	if !didWithout || p.forClass {
		c.open(fmt.Sprintf("%s: the %s did not come to step %d as it did before", p.fault.Name, attempt, p.step+1))
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.result.NotChecked = schedule.AddNew(c.result.NotChecked, fmt.Sprintf("some faults at step %d, which not every %s takes", p.step+1, attempt))
}
