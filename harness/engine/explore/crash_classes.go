package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// The crash points of a long request run in rounds. A class is the steps up to and including a durable effect.
const (
	killRound  = iota // a kill in each class, and what only holds a step up
	doubtRound        // the answer to each durable effect is lost
	classRound        // each other fault in each class
	restRound         // those faults at the other steps, since the service may handle an error differently at each
	rounds
)

// shortRest is how many points of the last round a short test runs, however long they take.
const shortRest = 48

// plannedPoint is a fault at a step, from 0.
type plannedPoint struct {
	fault    Fault
	step     int
	forClass bool // it stands for all steps of its class
}

// planRounds sorts the crash points into rounds. It leaves out, and counts, kills that leave the same state as another.
func planRounds(steps []namedStep, faults []Fault) (plan [rounds][]plannedPoint, same int) {
	class := make([]int, len(steps)+1) // durable effects before each step
	for n, step := range steps {
		if class[n+1] = class[n]; step.durable {
			class[n+1]++
		}
	}
	killed := map[int]bool{}
	for _, fault := range faults {
		struck := map[int]bool{}
		for n, step := range slices.Backward(steps) {
			if !fault.possible(n, step.Step) {
				continue
			}
			round, state := classRound, class[n]
			if fault.Late {
				state = class[n+1]
			}
			switch {
			case fault.Fatal && killed[state]:
				same++
				continue
			case fault.Fatal:
				round, killed[state] = killRound, true
			case struck[state]:
				round = restRound
			case fault.Action.Verb == wire.Forward && fault.Strike == nil:
				round = killRound
			case fault.Action.Verb == wire.CutAfter:
				round = doubtRound
			}
			struck[state] = true
			plan[round] = append(plan[round], plannedPoint{fault, n, round != restRound})
		}
	}
	for _, points := range plan {
		slices.SortStableFunc(points, func(a, b plannedPoint) int { return a.step - b.step })
	}
	return plan, same
}

// spread sorts points that are in the order of their steps, so that each step gets a fault before any gets a second one.
// Neighbouring steps begin with different faults.
func spread(points []plannedPoint) (sorted []plannedPoint) {
	var ofSteps [][]plannedPoint
	for i, p := range points {
		if i == 0 || p.step != points[i-1].step {
			ofSteps = append(ofSteps, nil)
		}
		ofSteps[len(ofSteps)-1] = append(ofSteps[len(ofSteps)-1], p)
	}
	for pass := 0; len(sorted) < len(points); pass++ {
		for n, ofStep := range ofSteps {
			if pass < len(ofStep) {
				sorted = append(sorted, ofStep[(n+pass)%len(ofStep)])
			}
		}
	}
	return sorted
}

// oneForFurtherSteps keeps one point for each step that has had no error in an earlier round.
func oneForFurtherSteps(points, earlier []plannedPoint) (kept []plannedPoint) {
	hasError := map[int]bool{}
	for _, p := range earlier {
		hasError[p.step] = hasError[p.step] || p.fault.Action.Verb == wire.Fail
	}
	for _, p := range points {
		if !hasError[p.step] {
			kept = append(kept, p)
		}
		hasError[p.step] = true
	}
	return kept
}

// byClass runs the crash points in rounds.
func (c *crash) byClass(stopped context.Context) error {
	ctx, end := linger.Past(stopped)
	defer end()
	began := time.Now()
	if err := c.nameSteps(ctx); err != nil {
		return err
	}
	plan, same := planRounds(c.named, c.plan.Faults)
	kills, err := c.chooseKills(ctx, plan[killRound])
	if err != nil {
		return err
	}
	plan[killRound] = kills
	r := &c.result
	if restarts := func(p plannedPoint) bool { return p.fault.Strike != nil }; c.plan.ByClass {
		if slices.ContainsFunc(plan[restRound], restarts) {
			r.Notes = append(r.Notes, "a store was taken away only once between any two durable effects")
		}
		plan[restRound] = spread(slices.DeleteFunc(plan[restRound], func(p plannedPoint) bool {
			return restarts(p) || c.plan.Short && p.fault.Action.Verb != wire.Fail
		}))
	}
	if c.plan.ByClass && c.plan.Short {
		plan[restRound] = c.withoutMiddleTurns(oneForFurtherSteps(plan[restRound], plan[classRound]))
		deadlocks := planDeadlocks(c.named, c.plan.Faults, slices.Concat(plan[:]...))
		plan[classRound] = append(plan[classRound], c.withoutMiddleTurns(deadlocks)...)
	}
	if c.plan.onlyFirst {
		plan = keepFirst(plan, c.named)
	}
	for round := range plan {
		plan[round] = slices.DeleteFunc(plan[round], c.isDone)
	}
	points := slices.Concat(plan[:]...)
	if c.plan.SlowFirst {
		slices.SortStableFunc(points[:len(points)-len(plan[restRound])], func(a, b plannedPoint) int {
			return cmp.Compare(b.fault.lasts(), a.fault.lasts())
		})
	}
	if c.points = len(points); !c.plan.Every {
		c.points -= len(plan[restRound]) // these only fill the time that is left
	}
	if same > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("%d kills were left out: between two durable effects, all leave the same state", same))
	}
	var restBegan time.Time
	for i, p := range points {
		left := len(points) - i
		fills := c.fills && left <= len(plan[restRound])
		if left == len(plan[restRound]) {
			restBegan = time.Now()
		}
		done := len(plan[restRound]) - left
		enough := done >= shortRest
		if !c.plan.Short {
			enough = c.plan.Sample && c.isSampled(time.Since(began), time.Since(restBegan), done, left) || !c.hasTime(stopped, began, i)
		}
		switch {
		case stopped.Err() != nil && !(fills && errors.Is(stopped.Err(), context.DeadlineExceeded)):
			c.open(fmt.Sprintf("the exploration was stopped after %d of %d crash points", i, len(points)))
			return nil
		case c.isOver():
			r.NotChecked = append(r.NotChecked, fmt.Sprintf("%d crash points after the violation; explore --crash-points --time runs them", left))
			return nil
		case fills && (enough || c.stage.FollowsWork()):
			r.NotChecked = append(r.NotChecked, fmt.Sprintf("%d of %d crash points; explore --crash-points --time runs them. "+
				"Each fault struck at least once between any two durable effects where it can occur", left, len(points)))
			return nil
		}
		var group errgroup.Group
		if err := errors.Join(c.strike(ctx, p, &group), group.Wait()); err != nil {
			return fmt.Errorf("%s at step %d: %w", p.fault.Name, p.step+1, err)
		}
	}
	return nil
}

// PastFindings returns a plan that runs as many points as without a violation.
func PastFindings(p CrashPlan) CrashPlan {
	p.pastFindings = true
	return p
}

// isOver reports whether a violation ends the search. Only doubled or lost work ends the rounds.
func (c *crash) isOver() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.inRounds {
		mayFail := func(p schedule.CrashPoint) bool { return result.MayFail(p.Outcome.Violated...) }
		return c.plan.First && slices.ContainsFunc(c.result.Points, mayFail)
	}
	ofWork := func(p schedule.CrashPoint) bool { return result.DoublesOrLoses(p.Outcome.Violated...) }
	return (c.plan.First || !c.plan.Every && !c.plan.pastFindings) && slices.ContainsFunc(c.result.Points, ofWork)
}

// hasTime reports whether another crash point of the last round fits, after a number of points since some time.
func (c *crash) hasTime(ctx context.Context, began time.Time, points int) bool {
	deadline, has := ctx.Deadline()
	return time.Since(began) < cmp.Or(c.plan.Fill, risingTime) && (!has || time.Until(deadline) > 3*time.Since(began)/time.Duration(max(1, points)))
}

// isSampled reports whether half of the time has passed in all, and the points that are left would not fit into the rest.
// The last round has taken some time for those that are done.
func (c *crash) isSampled(inAll, inRound time.Duration, done, left int) bool {
	fill := cmp.Or(c.plan.Fill, risingTime)
	return done > 0 && inAll >= fill/2 && inAll+inRound/time.Duration(done)*time.Duration(left) > fill
}
