package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// predict marks the steps of a trace after which a switch is most likely to show a race. It only orders the search.
//
// Between two durable effects of a request, others see the same state. The best place there is the last check before a
// write, since then all its checks can go stale. Without a check, it is right after the effect: others see half of the
// work, in whatever tables and stores.
func predict(steps []namedStep) map[int]bool {
	likely := map[int]bool{}
	replaceable := map[int]int{} // by actor, its marked step if it has not written since
	for i, step := range steps {
		switch {
		case step.durable:
			likely[i], replaceable[step.Actor] = true, i
		case step.Writes:
			delete(replaceable, step.Actor)
		case isCheck(step, steps[i+1:]):
			if earlier, ok := replaceable[step.Actor]; ok {
				delete(likely, earlier)
			}
			likely[i], replaceable[step.Actor] = true, i
		}
	}
	return likely
}

// isCheck reports whether a request reads something that a later step changes, and acts afterwards. Its own later
// steps count too, because a duplicate takes the same.
func isCheck(read namedStep, later []namedStep) bool {
	return slices.ContainsFunc(later, func(s namedStep) bool { return s.Actor == read.Actor && s.durable }) &&
		slices.ContainsFunc(later, func(s namedStep) bool { return overwrites(s.Step, read.Step) })
}

// overwrites reports whether a step writes what another one uses, at once or when it commits.
func overwrites(write, other schedule.Step) bool {
	return write.Writes && !schedule.Independent(write.Footprint.Union(write.Footprint.End()), other.Footprint)
}
