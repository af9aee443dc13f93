package effect

import (
	"fmt"
	"slices"
	"sync"
)

// describer says how the place of a difference behaves, puts it into words, and ranks it. It decides no class.
type describer struct {
	declared     Declared
	names        *naming
	tables       *tableSet
	timestamps   *timestamps
	idColumns    *idColumns
	controls     *controlSet
	answers      *answerSet
	dependencies *dependencies
	rules        *ruleSet
	work         *workSet

	does func() map[Place]string // the result of whatExecutionsDo
}

func newDescriber(k *knowledge) *describer {
	ds := &describer{
		declared: k.declared, names: k.names, tables: k.tables, timestamps: k.timestamps, idColumns: k.idColumns,
		controls: k.controls, answers: k.answers, dependencies: k.dependencies, rules: k.rules, work: k.work,
	}
	ds.does = sync.OnceValue(ds.whatExecutionsDo)
	return ds
}

// newDifference describes how an aspect behaves, in the controls and in some other windows.
func (ds *describer) newDifference(a aspect, during Kind, seen ...*tally) Difference {
	fresh := talliesOf(ds.controls.fresh, a)
	all := slices.Concat(fresh, talliesOf(ds.controls.serial, a), seen)
	steps := all
	if !ds.tables.showsWrites[a.Table] && fresh.some((*tally).updated) { // the net change of several requests is no step
		if steps = fresh; during != Tested {
			steps = slices.Concat(fresh, seen)
		}
	}
	steps = slices.Concat(steps, talliesOf(ds.controls.varied, a))
	_, numbers := ds.idColumns.numbering[a.Place] // the updates of executions are set aside
	d := Difference{
		Place: a.Place, During: during, Store: ds.tables.stores[a.Table], Sum: a.quantity.isSum(),
		ByOne:    a.quantity.isSum() && steps.some((*tally).updated) && !steps.some(func(t *tally) bool { return t.large }),
		Existing: all.some(func(t *tally) bool { return t.existing }),
		Usual:    fresh.all((*tally).nonzero) || numbers,
		Taken:    all.some(func(t *tally) bool { return t.net.Sign() < 0 }),
		Main:     ds.work.isMain(a.Place),
		Carries:  a.quantity == added && ds.dependencies.holdsAmountOfRequest(a.Table),
		Renewed: a.quantity == added && (talliesOf(ds.controls.fresh, a.as(inserted)).some((*tally).nonzero) ||
			ds.controls.replacesRows(a.Table)),

		Mail:       ds.controls.mailTitle(a.Table),
		Undeclared: slices.Contains(ds.declared.UndeclaredCalls, a.Table),
	}
	d.SameKind = a.quantity == added && ds.rules.isAudit(a.Table)
	if ds.names.kinds.isKind(a.Table) {
		d.KindIn = ds.names.kinds.stored(a.Table)
		d.Renewed = d.Renewed || ds.answers.isKindOfMainRows(a.Table)
	}
	if d.Store.holdsRows() && len(ds.controls.fresh) > 0 {
		d.Claim = a.Column == "" && (ds.answers.keepsAnswers(a.Table) || ds.dependencies.holdsOnlyKeys(a.Table))
		d.State = !d.Sum && !d.Usual && ds.work.isState(a.Place)
		d.Asked = a.Column == "" && ds.dependencies.holdsValueOfRequest(a.Table)
	}
	d.OnlyTrace = d.Sum && d.Usual && len(ds.controls.fresh) > 0 && ds.work.isOnlyTrace(a.Place, during)
	if d.Store == Calls && len(ds.controls.fresh) > 0 {
		calls, w := ds.controls.fresh[0].newRows(a.Table), ds.controls.fresh[0]
		d.Keyed = slices.ContainsFunc(calls, func(call *row) bool { return readCall(call).Key != "" })
		d.Reports = len(calls) > 0 && !slices.ContainsFunc(calls, func(call *row) bool { return !w.onlyReports(call) })
	}
	return d
}

func (ds *describer) notAttributed(a aspect, during Kind) Difference {
	d := ds.newDifference(a, during)
	d.Class, d.More = Unproven, true
	words := ds.declared.Words()
	d.Sentence = fmt.Sprintf("%s also changes without a %s, and the writes of %s cannot be told from the others. "+
		"Stop that job during tests.", a.Place, words.Request, words.Requests)
	return d
}
