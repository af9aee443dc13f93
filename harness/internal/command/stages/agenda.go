package stages

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
)

// mostMisled is how many results of shared testbeds may prove wrong before each stage gets a testbed of its own.
const mostMisled = 2

// agenda says which stage of a route can begin. It has no clock, and starts nothing.
type agenda struct {
	plan  []probe.Stage
	turns []*turn // by the index of the plan; nil until a stage begins
	room  room

	all     bool     // stages begin after one has failed
	apart   bool     // the stages cannot share testbeds
	amongst bool     // other routes may need its testbeds afterwards
	inTurns bool     // the stages were seen to disturb each other
	likely  string   // names a stage that will probably end the test, so that no later one begins beside it
	misled  int      // results of shared testbeds that a new one did not confirm
	standIn []string // the stages that have joined a short test in place of the crash points

	halfway   bool  // a failure can leave a request half done
	postponed *turn // of the search; nil unless the crash points have taken its place

	sharesWait bool // time passes for all routes together, so the stage that waits only fetches its result
}

func (a *agenda) next() (next int, found bool) {
	for n := range a.needed() {
		if a.mayBegin(n) && (!found || a.urgency(n) > a.urgency(next)) {
			next, found = n, true
		}
	}
	return next, found
}

func (a *agenda) mayBegin(n int) bool {
	stage := a.plan[n]
	switch {
	case a.turns[n] != nil:
		return a.turns[n].state == suspected && a.areFinalBefore(n) && a.running() == 0
	case a.awaitsEarlier(n):
		return false
	case a.pending(probe.Checks, n):
		return a.waits() > 0 && stage.Demand.Explores() && a.working() < a.width()
	case stage.LeftOut == "" && stage.Demand == probe.Waits && a.sharesWait:
		return a.areFinalBefore(n) || stage.HasResult()
	case stage.LeftOut != "", !a.needsSeat(n):
		return true
	case a.working() >= a.width(), a.handsOn() && a.working() > a.resting():
		return false
	case a.waits() > 0:
		return true
	case stage.Demand.Explores(): // it can have that testbed afterwards
		return !a.anyOpenBefore(n, func(s probe.Stage) bool { return s.Demand.Explores() && (!a.wide() || isChained(s, stage)) })
	}
	return a.isUnderWay(n) // the first orders show most mistakes, which then cost one testbed
}

// isChained reports whether two stages of the explorer take turns even in a wide test.
func isChained(a, b probe.Stage) bool { return a.Demand == b.Demand && rankOf(a) == rankOf(b) }

// awaitsEarlier reports whether the n-th stage needs the result of another, or will probably be needless after it.
func (a *agenda) awaitsEarlier(n int) bool {
	isSuspected := func(t *turn) bool { return t != nil && (t.state == suspected || t.runs() && t.first != nil) }
	return slices.ContainsFunc(a.turns[:n], isSuspected) || a.anyOpenBefore(n, func(s probe.Stage) bool {
		return s.Name == a.plan[n].Follows && a.plan[n].Joins != nil || s.Name == a.likely && !a.all
	})
}

// urgency says which stage begins if several can. Among equals, the order of the plan decides.
func (a *agenda) urgency(n int) int {
	switch s := a.plan[n]; {
	case s.LeftOut != "", !a.needsSeat(n):
		return 4
	case a.width() == 1, a.handsOn():
		return 0
	case s.Demand == probe.Checks, s.Demand.Explores():
		return 3
	case rankIn(firstStages, s) < len(firstStages):
		return 2
	case s.Long:
		return 1
	}
	return 0
}

// claim is that of the route in the queue, with the n-th stage if it is ready.
func (a *agenda) claim(n int, ready bool) claim {
	c := claim{seats: a.working(), next: nothing, testbeds: pool.Limits{Most: 1}}
	c.resting = a.resting()
	if a.width() > 1 { // a serial control may need one more
		c.testbeds = pool.Limits{Most: a.width() + 1, Reserved: a.explores()}
	}
	c.testbeds.InTurn = a.handsOn()
	switch {
	case !ready:
	case a.turns[n] != nil:
		c.next = confirming
	case a.plan[n].Name == probe.CrashPoints && a.halfway:
		c.next = halfDone
	default:
		c.next = rankOf(a.plan[n])
	}
	return c
}

// handsOn reports whether the stages take turns on one testbed. Scenarios that stand in for crash points follow a clock,
// so they run side by side.
func (a *agenda) handsOn() bool { return a.room.oneTestbed && a.shares() && len(a.standIn) == 0 }

// resting counts the stages that only wait; see turn.rest.
func (a *agenda) resting() (count int) {
	for _, t := range a.turns {
		if t.runs() && t.rests.Load() > 0 {
			count++
		}
	}
	return count
}

// needsSeat is false for a stage that only waits beside the others.
func (a *agenda) needsSeat(n int) bool {
	return a.plan[n].Demand != probe.Waits || a.width() == 1 && !a.sharesWait
}

// width is how many stages may run at a time.
func (a *agenda) width() int {
	switch {
	case a.inTurns:
		return 1
	case a.waits() == 0 && a.wide():
		return a.room.width + a.room.more
	}
	return a.room.width
}

func (a *agenda) waits() int {
	if a.inTurns {
		return 0
	}
	return a.room.waits
}

// wide reports whether the explorer may use several testbeds.
func (a *agenda) wide() bool {
	return a.waits() > 0 || !a.inTurns && a.room.more > 0 && a.shares() && a.isUnderWay(len(a.plan))
}

// isUnderWay reports whether the searches before the n-th stage are past their first orders.
func (a *agenda) isUnderWay(n int) bool {
	return !a.pending(probe.Searches, n) || a.shares() && slices.ContainsFunc(a.turns, func(t *turn) bool { return t.runs() && t.underWay.Load() })
}

// needed counts the stages up to the first one that makes the rest needless.
func (a *agenda) needed() int {
	at := slices.IndexFunc(a.turns, func(t *turn) bool { return t.isFinal() && t.stops != "" })
	if at < 0 {
		return len(a.plan)
	}
	return at + 1
}

func (a *agenda) running() (count int) {
	for _, t := range a.turns {
		if t.runs() {
			count++
		}
	}
	return count
}

// working counts the stages that have a seat.
func (a *agenda) working() (count int) {
	for n, t := range a.turns {
		if t.runs() && a.needsSeat(n) {
			count++
		}
	}
	return count
}

func (a *agenda) finals() []*turn {
	return slices.DeleteFunc(slices.Clone(a.turns), func(t *turn) bool { return !t.isFinal() })
}

// anyOpenBefore looks among the stages before the n-th that are a part of the test, and have no final result.
func (a *agenda) anyOpenBefore(n int, is func(probe.Stage) bool) bool {
	for i, stage := range a.plan[:n] {
		if stage.LeftOut == "" && !a.turns[i].isFinal() && is(stage) {
			return true
		}
	}
	return false
}

func (a *agenda) areFinalBefore(n int) bool {
	return !a.anyOpenBefore(n, func(probe.Stage) bool { return true })
}

func (a *agenda) pending(d probe.Demand, n int) bool {
	return a.anyOpenBefore(n, func(s probe.Stage) bool { return s.Demand == d })
}

func (a *agenda) explores() bool {
	return a.anyOpenBefore(len(a.plan), func(s probe.Stage) bool { return s.Demand.Explores() })
}

// haveAllBegun reports whether no stage will need a testbed any more.
func (a *agenda) haveAllBegun() bool {
	for i, stage := range a.plan {
		if a.turns[i] == nil && stage.LeftOut == "" {
			return false
		}
	}
	return !a.amongst
}

// admit lets the stages join that follow one which has ended.
func (a *agenda) admit(ended string, known calibration.Calibration) {
	for i := range a.plan {
		stage := &a.plan[i]
		if stage.Follows != ended || stage.Joins == nil || stage.Skipped || !stage.Joins(known) {
			continue
		}
		if stage.LeftOut == combined.OnlyThorough {
			a.standIn = append(a.standIn, stage.Name)
		}
		stage.LeftOut = ""
	}
}

// followsFailure reports whether the n-th stage stands in for crash points that have failed. It would wait for the same
// fault again.
func (a *agenda) followsFailure(n int) bool {
	hasFailed := func(t *turn) bool { return t.Name == a.plan[n].Follows && t.exit == verdict.ExitViolated }
	return !a.all && slices.Contains(a.standIn, a.plan[n].Name) && slices.ContainsFunc(a.finals(), hasFailed)
}

// shares reports whether stages may use each other's testbeds.
func (a *agenda) shares() bool { return !a.apart && a.misled < mostMisled }

// covers reports whether the stage of a name has passed, or still can.
func (a *agenda) covers(name string) bool {
	i := slices.IndexFunc(a.plan, func(stage probe.Stage) bool { return stage.Name == name && stage.LeftOut == "" })
	return i >= 0 && (a.turns[i] == nil || a.turns[i].runs() || a.turns[i].exit == verdict.ExitHeld)
}
