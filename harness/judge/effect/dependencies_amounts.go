package effect

import (
	"cmp"
	"math"
	"math/big"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// isStepOfOne reports whether the controls move a number only by one. A new row with a one is the first step.
func (dp *dependencies) isStepOfOne(a aspect) bool {
	steps := talliesOf(dp.controls.withVaried(dp.controls.firsts, a), a)
	if dp.tables.showsWrites[a.Table] { // otherwise the net change of several requests is no step
		steps = append(steps, talliesOf(dp.controls.serial, a)...)
	}
	return steps.some((*tally).nonzero) && !steps.some(func(t *tally) bool { return t.large || !t.updated() && t.exceedsOne() })
}

// valueOfKeys is the number that the keys of a table hold, in a store of keys.
func valueOfKeys(table string) aspect { return aspect{Place: Place{table, "value"}, quantity: amount} }

// holdsAmountOfRequest reports whether a column of the new rows of a table follows a number of the request or the answer.
// A document in a column does not count: a log has a copy of the request.
func (dp *dependencies) holdsAmountOfRequest(table string) bool {
	return len(inAll(dp.controls.withVaried(dp.controls.fresh, rowsOf(table, added)),
		func(w *measured) map[path]bool { return w.amountsIn(table, w) })) > 0
}

// addsAmount reports whether a new row of a window has a number of the first execution.
func (dp *dependencies) addsAmount(w *measured, table string) bool {
	if len(dp.controls.fresh) == 0 || !dp.tables.stores[table].holdsRows() {
		return false
	}
	if dp.names.kinds.isKind(table) {
		return dp.repeatsAmount(w, table)
	}
	return len(w.amountsIn(table, dp.controls.fresh[0])) > 0
}

// amountsIn finds the columns of new rows that have a number of some request or of its answer.
func (w *measured) amountsIn(table string, of *measured) map[path]bool {
	return w.numbersIn(table, func(size string) bool { return of.request.hasMember(size) || of.answer.hasMember(size) })
}

// numbersIn finds the columns of new rows that have a wanted number. Its sign does not count, nor do ids, 0 and 1.
func (w *measured) numbersIn(table string, wanted func(size string) bool) map[path]bool {
	out, ids := map[path]bool{}, w.tablesByID(func(*row) bool { return true })
	for _, r := range w.newRows(table) {
		for at, text := range r.document().values() {
			if s := delta.Parse(text); at.Inner == "" && s.IsNumber() && ids[text] == nil {
				size := show(s.N.Abs(s.N))
				if size != "0" && size != "1" && wanted(size) {
					out[at] = true
				}
			}
		}
	}
	return out
}

// isAmountOfWork reports whether an amount cannot be the size of the attempt, or its cost in a limiter.
func (dp *dependencies) isAmountOfWork(a aspect) bool {
	if dp.tables.expires[a.Table] || dp.answers.keepsAnswers(a.Table) || dp.tables.stores[a.Table].HoldsKeys() && dp.mayCountInKey(a) {
		return dp.followsRequest(a)
	}
	return !dp.mayMeasureAttempts(a)
}

// mayCountInKey reports whether an amount in a store of keys may be a statistic. That only rises, and
// counts by one or stands beside the work.
func (dp *dependencies) mayCountInKey(a aspect) bool {
	hasOtherWork := slices.ContainsFunc(dp.controls.usual, func(other aspect) bool { return other.Table != a.Table })
	return (hasOtherWork || dp.isStepOfOne(a)) && talliesOf(dp.controls.fresh, a).all(func(t *tally) bool { return t.net.Sign() > 0 })
}

// repeatsAmount reports whether a new row of some kind has a number that its execution was asked for, or has
// booked. A number of the answer does not count, since the record of a replay may name the order that it repeats.
func (dp *dependencies) repeatsAmount(w *measured, kind string) bool {
	first, booked := cmp.Or(dp.controls.firstOf(w), dp.controls.fresh[0]), map[string]bool{}
	for a, t := range first.tallies {
		if a.quantity == amount && t.existing {
			booked[show(new(big.Rat).Abs(&t.net))] = true
		}
	}
	ids := first.tablesByID(func(*row) bool { return true })
	isAmount := func(size string) bool { return (booked[size] || first.request.hasMember(size)) && ids[size] == nil }
	return len(w.numbersIn(kind, isAmount)) > 0
}

// followsRequest reports whether the amount at a place is a number of the request, its answer or its other work, or is
// proportional to one.
func (dp *dependencies) followsRequest(a aspect) bool {
	executions := dp.controls.withVaried(dp.controls.fresh, a)
	own := talliesOf(executions, a)
	if !own.accumulates() {
		return false
	}
	type proportion struct{ source, ratio string }
	found := inAll(executions, func(w *measured) map[proportion]bool {
		out := map[proportion]bool{}
		for source, n := range dp.numbersOf(w, a.Place) {
			ratio := new(big.Rat).Quo(&w.of(a).net, n)
			if r := math.Abs(float(ratio)); !own.constant() || r == 1 || r == 100 || r == 0.01 { // cents
				out[proportion{source, ratio.RatString()}] = true
			}
		}
		return out
	})
	return len(found) > 0
}

// numbersOf lists the numbers of an execution that are not 0, apart from those at one place.
func (dp *dependencies) numbersOf(w *measured, except Place) map[string]*big.Rat {
	out := map[string]*big.Rat{}
	for in, body := range map[string]*document{"request": &w.request, "answer": &w.answer} {
		for at, text := range body.values() {
			if s := delta.Parse(text); s.IsNumber() && s.N.Sign() != 0 {
				out[in+null+at.String()] = s.N
			}
		}
	}
	for a, t := range w.tallies {
		if a.quantity == amount && a.Place != except && t.nonzero() && !dp.tables.expires[a.Table] {
			out[a.Place.String()] = &t.net
		}
	}
	return out
}

// mayMeasureAttempts reports whether an amount may be the size of each attempt in bytes. That only ever leads to a question.
func (dp *dependencies) mayMeasureAttempts(a aspect) bool {
	differs := func(w *measured) bool {
		by, request, answer := math.Abs(float(&w.of(a).net)), float64(len(w.Request)), float64(len(w.Answer))
		return request == 0 || by != request && by != answer && by != request+answer
	}
	return a.quantity == amount && !slices.ContainsFunc(dp.controls.withVaried(dp.controls.fresh, a), differs) && !dp.followsRequest(a)
}
