package explore

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// hurried is a system whose long requests read without a stop what no request changes. Those reads commute with every
// step, so a search with reductions would release them at once.
type hurried struct{ stageSystem }

// Begin implements System.
func (h hurried) Begin(ctx context.Context) (Run, error) {
	h.scenario.hurried = !h.stage.sharing.Load() // behind a shared gate, only one request may run at a time
	return h.stageSystem.Begin(ctx)
}

// letsPass reports whether a statement of an actor passes unheld, and notes it. The caller holds mu.
func (r *scheduleRun) letsPass(actor int, h *heldStep) bool {
	a, step := r.actors[actor], h.step
	whole := h.described != nil && !h.described.Unfinished
	reads := whole && step.Kind == schedule.Statement && !step.Writes && len(h.described.Work.Uses) > 0
	if !r.scenario.hurried || !reads || !step.Footprint.Local() || a.steps > 2*r.stage.ordinaryRepeats(step) {
		return false
	}
	a.steps, a.unheld, a.quiet = a.steps+1, a.unheld+1, false
	r.unheld[h.raw] = a
	r.changes++
	return true
}

// passed notes the end of a step that may have passed unheld. The caller holds mu.
func (r *scheduleRun) passed(raw any) {
	if a := r.unheld[raw]; a != nil {
		delete(r.unheld, raw)
		a.unheld--
		r.changes++
	}
}
