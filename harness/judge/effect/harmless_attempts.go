package effect

import "slices"

// This file reads the experiments. Equal requests cannot show what a change depends on: a 1 in a row may be the
// quantity of the request, or the number of the attempt.

// learnAttempts finds the numbers and rows that every request adds alike: an execution, a repetition, and one that can
// do no work. An invalid request reaches the code of the route, so what it takes or saves may still be work.
func (rs *ruleSet) learnAttempts() {
	for _, without := range [][]*measured{rs.controls.noWork, rs.controls.invalid} {
		if len(without) < leastFresh || !rs.controls.usable() {
			continue
		}
		inRoute := without[0].Kind == Invalid
		for _, a := range aspectsOf(without...) {
			each := talliesOf(slices.Concat(without, rs.controls.fresh, rs.controls.ownRepetitions()), a)
			switch {
			case !each.accumulates() || !each.constant() || rs.tables.stores[a.Table] == Unnamed:
			case inRoute && (each[0].net.Sign() < 0 || a.quantity == added && rs.dependencies.holdsAmountOfRequest(a.Table)):
			case a.quantity == amount && talliesOf(rs.controls.repetitions, a).all((*tally).updated):
				rs.ofAttempts[a.Place] = true
			case a.quantity == added && !rs.answers.toldTables()[a.Table] && !rs.dependencies.repeatsRow(a.Table) &&
				!rs.dependencies.repeatsKind(a.Table):
				rs.ofAttempts[a.Place] = true
			}
		}
	}
}

// mayLog reports whether requests without work change an aspect too.
func (rs *ruleSet) mayLog(a aspect) bool {
	return talliesOf(rs.controls.noWork, a).all((*tally).nonzero) || talliesOf(rs.controls.invalid, a).all((*tally).nonzero)
}

// countsAttempts reports whether learnAttempts has found an aspect, or the new rows that hold it.
func (rs *ruleSet) countsAttempts(a aspect) bool {
	inNewRows := a.quantity == holds || a.quantity == filled ||
		a.quantity == amount && !talliesOf(rs.controls.fresh, a).some((*tally).exists)
	return rs.ofAttempts[a.Place] || inNewRows && rs.ofAttempts[Place{Table: a.Table}]
}
