package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// A request may send one statement for each line of an order. A short test lets the first and the last turns of such a
// loop stand for the others, so that its trials do not grow with the lines.

// endTurns is how many turns count at each end of a loop.
const endTurns = 2

// sampledLoops is the line after "Not checked" for that.
const sampledLoops = "switches and errors in the middle of a loop; its first two and last two turns stand for them"

// SampleLoops lets no schedule switch at the middle turns of a loop that writes in a transaction. measured has seen
// the request.
func SampleLoops(s, measured *Stage) { s.loops.adopt(&measured.shape) }

// isMiddle counts the turns from 0.
func isMiddle(turn, turns int) bool { return turn >= endTurns && turn < turns-endTurns }

// sampleTurn gives a step in the middle of a loop a footprint that nobody notices. The caller holds mu.
func (r *scheduleRun) sampleTurn(a *actorState, step *schedule.Step) {
	turns := r.stage.loops.timesOf(*step)
	if turns <= 2*endTurns || !step.Writes || !step.InTransaction {
		return
	}
	if a.turns == nil {
		a.turns = map[string]int{}
	}
	if isMiddle(a.turns[textOf(*step)], turns) {
		step.InLoop, step.Footprint = true, schedule.Footprint{}
	}
	a.turns[textOf(*step)]++
}

// withoutMiddleTurns leaves out the crash points in the middle of a loop.
func (c *crash) withoutMiddleTurns(points []plannedPoint) []plannedPoint {
	ofForm := map[string][]int{}
	for n, s := range c.named {
		ofForm[textOf(s.Step)] = append(ofForm[textOf(s.Step)], n)
	}
	return slices.DeleteFunc(points, func(p plannedPoint) bool {
		all := ofForm[textOf(c.named[p.step].Step)]
		if !isMiddle(slices.Index(all, p.step), len(all)) {
			return false
		}
		c.result.NotChecked = schedule.AddNew(c.result.NotChecked, sampledLoops)
		return true
	})
}
