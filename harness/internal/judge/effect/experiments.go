package effect

import "slices"

// This file reads the experiments. Equal requests cannot show what a change depends on: a 1 in a row may be the
// quantity of the request, or the number of the attempt.

// NeedsVaried reports whether an execution has a number, a row or a message beside its main effect.
func (m *Model) NeedsVaried() bool {
	return m.usable() && slices.ContainsFunc(m.changesOfExecutions(), func(a aspect) bool {
		store := m.stores[a.Table]
		rows := a.quantity == added && !m.keepsAnswers(a.Table) && (store.holdsRows() || store == Messages)
		return (rows || a.quantity == amount) && !m.exempt(a) && !m.isMain(a.Place)
	})
}

// NeedsNoWork reports whether each repetition changes something that every request might change.
func (m *Model) NeedsNoWork() bool {
	return slices.ContainsFunc(m.controls.Differences, func(d Difference) bool {
		mayCount := d.Class == Ambiguous || !d.Carries && (!d.Sum || d.ByOne) && !m.toldTables()[d.Table]
		return d.During == Repetition && d.Steady && mayCount && d.Store != Unnamed && d.Store != Files
	})
}

// withVaried adds to some executions the varied ones that have an aspect too. Another id may lead to another place.
func (m *Model) withVaried(executions []*measured, a aspect) []*measured {
	lacks := func(w *measured) bool { return !w.of(a).nonzero() }
	return slices.Concat(executions, slices.DeleteFunc(slices.Clone(m.varied), lacks))
}

// learnAttempts finds the numbers and rows that every request adds alike: an execution, a repetition, and one that can
// do no work. An invalid request reaches the code of the route, so what it takes or saves may still be work.
func (m *Model) learnAttempts() {
	for _, without := range [][]*measured{m.noWork, m.invalid} {
		if len(without) < leastFresh || !m.usable() {
			continue
		}
		inRoute := without[0].Kind == Invalid
		for _, a := range aspectsOf(without...) {
			each := talliesOf(slices.Concat(without, m.fresh, m.repetitions[:m.ownRepetitions()]), a)
			switch {
			case !each.accumulates() || !each.constant() || m.stores[a.Table] == Unnamed:
			case inRoute && (each[0].net.Sign() < 0 || a.quantity == added && m.holdsAmountOfRequest(a.Table)):
			case a.quantity == amount && talliesOf(m.repetitions, a).all((*tally).updated):
				m.ofAttempts[a.Place] = true
			case a.quantity == added && !m.toldTables()[a.Table] && !m.repeatsRow(a.Table) && !m.repeatsKind(a.Table):
				m.ofAttempts[a.Place] = true
			}
		}
	}
}

// mayLog reports whether requests without work change an aspect too. A file of version 1 goes by its name.
func (m *Model) mayLog(a aspect) bool {
	return talliesOf(m.noWork, a).all((*tally).nonzero) || talliesOf(m.invalid, a).all((*tally).nonzero) || m.soundsLikeBookkeeping(a.Place)
}

// countsAttempts reports whether learnAttempts has found an aspect, or the new rows that hold it.
func (m *Model) countsAttempts(a aspect) bool {
	inNewRows := a.quantity == holds || a.quantity == filled || a.quantity == amount && !talliesOf(m.fresh, a).some((*tally).exists)
	return m.ofAttempts[a.Place] || inNewRows && m.ofAttempts[Place{Table: a.Table}]
}
