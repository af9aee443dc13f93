package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// readable is the number of steps up to which a schedule is shown whole.
const readable = 25

// fold marks the steps of a long schedule that a reader can skip. Switches, answers, errors and the marked step stay,
// and so does one conflict across each preemption.
func fold(s *schedule.Schedule) {
	if len(s.Steps) <= readable {
		return
	}
	failed := func(e schedule.Ended) bool { return e.Code != "" || e.End != wire.Answered.String() }
	keep := []int{s.ViolationIndex()}
	for i, taken := range s.Steps {
		switches := i+1 < len(s.Steps) && s.Steps[i+1].Step.Actor != taken.Step.Actor
		if switches || len(taken.Answers) > 0 || slices.ContainsFunc(taken.Ended, failed) {
			keep = append(keep, i)
		}
		if switches && len(taken.Answers) == 0 {
			keep = append(keep, conflictAcross(s.Steps, i)...)
		}
	}
	for i := range s.Steps {
		s.Steps[i].Folded = !slices.Contains(keep, i)
	}
}

// conflictAcross finds the first write that two requests both make after one of them was paused. It returns both
// writes, and the last read before them that came too early to see the work of the paused request.
func conflictAcross(steps []schedule.Taken, pause int) []int {
	paused := steps[pause].Step.Actor
	for i := pause + 1; i < len(steps); i++ {
		write := steps[i].Step
		if write.Actor == paused || !changedData(steps[i]) {
			continue
		}
		twin := slices.IndexFunc(steps[i:], func(t schedule.Taken) bool {
			return t.Step.Actor == paused && changedData(t) && textOf(t.Step) == textOf(write)
		})
		if twin < 0 {
			continue
		}
		for j := i - 1; j > pause; j-- {
			read := steps[j].Step
			outdates := func(t schedule.Taken) bool { return t.Step.Actor == paused && overwrites(t.Step, read) }
			if !read.Writes && !commits(read) && slices.ContainsFunc(steps[i:], outdates) {
				return []int{j, i, i + twin}
			}
		}
		return []int{i, i + twin}
	}
	return nil
}

// changedData reports whether a step wrote, unless its store said that it changed no row.
func changedData(t schedule.Taken) bool {
	return t.Step.Writes && !slices.ContainsFunc(t.Ended, func(e schedule.Ended) bool {
		changed := e.InFunction || changes(e.Step.SQL, e.Tags...)
		return e.Step.Same(t.Step) && e.Step.Store.Traits().Parsed && !changed
	})
}
