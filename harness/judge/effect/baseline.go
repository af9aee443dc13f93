package effect

import (
	"slices"
	"strings"
)

// baseline is what the controls show by themselves. The controlCheck fills it, and every later comparison leaves it out.
type baseline struct {
	declared   Declared
	tables     *tableSet
	timestamps *timestamps
	controls   *controlSet
	answers    *answerSet
	rules      *ruleSet
	work       *workSet

	comparison Comparison
	repeated   []string // places that cannot be compared, mostly because repetitions change them
}

// usualWork lists the places that each execution changes, and no repetition does.
func (bl *baseline) usualWork() []Place {
	if !bl.controls.usable() {
		return nil
	}
	return bl.workAmong(bl.controls.changesOfExecutions())
}

func (bl *baseline) workAmong(list []aspect) (places []Place) {
	listed := map[Place]bool{}
	for _, a := range list {
		if !bl.rules.exempt(a) && !slices.Contains(bl.repeated, a.String()) && bl.tables.stores[a.Table] != Unnamed && !listed[a.Place] {
			places, listed[a.Place] = append(places, a.Place), true
		}
	}
	return places
}

// holdsAllWork reports whether executions change nothing but one table. That table is no queue then, since a queue leads
// to work elsewhere: if a job only sets parcels.shipped, that value is its work.
func (bl *baseline) holdsAllWork(table string) bool {
	return !slices.ContainsFunc(bl.usualWork(), func(p Place) bool { return p.Table != table })
}

// cannotBeLost reports whether duplicates write a time to a place too, while they leave out other changes of an execution.
// If that time is all that a request writes, it is the work.
func (bl *baseline) cannotBeLost(p Place) bool {
	isOtherWork := func(a aspect) bool {
		return !bl.timestamps.retouched[a.Place] && !bl.rules.exempt(a) && !slices.Contains(bl.repeated, a.String()) &&
			talliesOf(bl.controls.fresh, a).all((*tally).nonzero)
	}
	return bl.timestamps.retouched[p] && !bl.timestamps.advanced[p] && !slices.Contains(bl.declared.Once, p.String()) &&
		slices.ContainsFunc(bl.controls.usual, isOtherWork)
}

// isInRecordOfKey reports whether a number stands in the record of a key, beside the work. Only attempts under that key
// reach such a row. The quantity in a basket also rises by one, but its row is the work, and other requests add to it.
func (bl *baseline) isInRecordOfKey(a aspect) bool {
	if bl.work.isMain(Place{Table: a.Table}) || bl.holdsAllWork(a.Table) {
		return false
	}
	return bl.answers.keepsAnswers(a.Table) || bl.controls.inEachExecution(a.Table, func(w *measured) bool {
		hasKey := func(r *row) bool { return w.Key != "" && strings.Contains(r.id+string(r.last), w.Key) }
		return slices.ContainsFunc(w.newRows(a.Table), hasKey) && !w.request.hasMember(show(&w.of(a).net))
	})
}
