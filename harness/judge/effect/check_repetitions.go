package effect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// repeatedChange classifies an aspect that repetitions have. The values in their new rows belong to those rows.
func (cc *controlCheck) repeatedChange(a aspect) (d Difference, found bool) {
	again := talliesOf(cc.controls.repetitions, a)
	at := slices.IndexFunc(again, (*tally).nonzero)
	switch {
	case at < 0, cc.rules.exempt(a), cc.tables.stores[a.Table] == Unnamed:
		return d, false
	case a.quantity.isSum() && !(again[at].updated() && again[at].existing):
		return d, false
	case !a.quantity.isSum() && a.quantity != added && a.quantity != removed && a.quantity != changed:
		return d, false
	}
	w := cc.controls.repetitions[at]
	first := cc.controls.firstOf(w) // nil at an endpoint that only the serial controls know
	d = cc.describer.newDifference(a, Repetition, again...)
	d.Usual = d.Usual || d.Store == Files // only repetitions record them
	if first == nil {
		d.Usual = talliesOf(cc.controls.serial, a).all((*tally).nonzero)
	} else {
		d.Example = first.changesAt(a.Place)
		d.Example = d.Example[:min(1, len(d.Example))]
	}
	d.Example = append(d.Example, w.changesAt(a.Place)...)
	d.More, d.Steady, d.Queue = true, first == nil || again[:len(cc.controls.ownRepetitions())].accumulates(), cc.queues.drained[a.Table]
	d.Own = d.Existing && cc.controls.isInOwnRows(a) && cc.baseline.isInRecordOfKey(a)
	request := cc.declared.Words().Request
	d.Expected, d.Seen = "no change by a repeated "+request, a.String()+" changed each time"
	if a.quantity == added {
		d.Carries = d.Carries || cc.dependencies.addsAmount(w, a.Table)
		d.Amounts, d.SameKind = cc.controls.repeatedColumns(a.Table), cc.dependencies.repeatsKind(a.Table)
	}
	voids := cc.voidsAnswer(a)
	guessed := a.quantity == changed && cc.secrets.mayHoldSecret(a.Place)
	if a.In(cc.declared.Once) || voids || d.SameKind || !guessed && cc.executesAgain(a, d, again[at], first == nil) {
		d.Class, d.Steady = Effect, true
	}
	d.BySize = a.quantity.isSum() && !d.ByOne && !cc.tables.expires[a.Table] && cc.controls.repeatsExecution(a) &&
		cc.dependencies.mayMeasureAttempts(a)
	switch what := describeRepeated(a, d, again[at], first); {
	case voids:
		d.Main = true
		d.Sentence = fmt.Sprintf("A single request was sent again, and replaced the value of %s that its client was told.", a.Place)
	case d.SameKind:
		d.Sentence = fmt.Sprintf("A single %s was sent again, and recorded its work again: %s got a second row of the kind that an execution writes.",
			request, a.Table)
	case d.Class == Effect:
		d.Sentence = fmt.Sprintf("A single %s was sent again, and executed again: %s.", request, what)
		if a.quantity == amount {
			d.Headline = strings.TrimSuffix(what, ", as the first time")
		}
	case guessed:
		d.Sentence = fmt.Sprintf("A repeated %s replaced %s.", request, a.Place) + guessedHash
	case d.Usual:
		d.Sentence = fmt.Sprintf("When a %s was repeated, %s.", request, what)
		if a.quantity == added {
			d.Sentence = fmt.Sprintf("A repeated %s caused %s.", request, what)
		}
		if d.Store == Calls {
			d.doubt(cc.grounds.groundOf(a))
		}
	case a.quantity == added && d.KindIn != "":
		d.Sentence = fmt.Sprintf("A repeated %s added %s. A first %[1]s writes another kind of row there.", request,
			cc.names.kinds.describe(a.Table))
	case a.quantity == added && first != nil && first.replacesRows(a.Table):
		d.Sentence = fmt.Sprintf("A repeated %s added a row to %s, where the first one had put its row in place of an equal one.", request, a.Place)
	default:
		d.Sentence = fmt.Sprintf("A repeated %s changed %s, which a first %[1]s does not.", request, a.Place)
	}
	d.Sentence += cc.declared.meaningOf(a.Place).reason()
	return d, true
}

// executesAgain reports whether what a repetition changes is known to be work.
func (cc *controlCheck) executesAgain(a aspect, d Difference, again *tally, elsewhere bool) bool {
	if slices.Contains(cc.declared.OnceCalls, a.Table) || d.Steady && cc.declared.meaningOf(a.Place).isWork() {
		return true
	}
	if a.quantity == added && cc.calls.repeatsCall(a.Table) {
		return true
	}
	onlyChange := d.Steady && d.Usual && !isGET(a.Table) && !cc.calls.followsLookup(a.Table) && !cc.tables.expires[a.Table] &&
		!d.Queue && cc.work.isUnprotected() && !cc.rules.mayLog(a)
	switch {
	case a.quantity.isSum() && d.ByOne && d.Steady && cc.usesUpNumbers(a.Place):
		return true
	case a.quantity.isSum() && d.ByOne, a.quantity == removed, a.quantity == changed:
		return onlyChange
	case a.quantity.isSum():
		return (cc.controls.repeatsExecution(a) || elsewhere && d.Usual && !again.timelike) && cc.dependencies.isAmountOfWork(a)
	case !d.Steady || !d.Usual || cc.tables.expires[a.Table] && !cc.answers.keepsAnswers(a.Table):
		return false
	case onlyChange, cc.answers.isAnnounced(a.Table), len(cc.work.effects()) == 0 &&
		inAll(cc.controls.repetitions, (*measured).toldRows)[a.Table]:
		return true
	}
	// The receiver of a call may only read, a file may be a log, and a worker may do a job once that is queued twice.
	mayBeRead := d.Store == Calls || d.Store == Files || d.Queue || cc.queues.isHandedOver(a.Table)
	return !mayBeRead && !cc.rules.mayLog(a) && cc.dependencies.repeatsRow(a.Table)
}

// usesUpNumbers reports whether a counter that numbers the rows of the work runs towards a limit in its own row, as that
// of seats does. Gaps in other numbers may cost nothing.
func (cc *controlCheck) usesUpNumbers(p Place) bool {
	n, numbers := cc.idColumns.numbering[p]
	if !numbers || cc.answers.keepsAnswers(n.table) {
		return false
	}
	now := cc.controls.fresh[0].now
	for r, c := range cc.controls.fresh[0].cellsAt(p) {
		for at, text := range delta.Flatten(r.last) {
			limit, used := delta.Parse(text), delta.Parse(c.last)
			isConstant := r.cells[at] == nil && text != r.id && limit.IsNumber() && now.unit(limit) == 0
			if isConstant && used.IsNumber() && limit.N.Cmp(used.N) > 0 {
				return true
			}
		}
	}
	return false
}

// voidsAnswer reports whether each repetition replaces a value in a row of its own operation, and its answer still has
// the old one.
func (cc *controlCheck) voidsAnswer(a aspect) bool {
	own := cc.controls.ownRepetitions()
	if a.Column == "" || len(own) == 0 || !cc.answers.isTold(a.Place) ||
		cc.controls.isShared(a.Place) && !cc.secrets.holdsDigest(a.Place) {
		return false
	}
	return !slices.ContainsFunc(own, func(w *measured) bool {
		told, now := cc.controls.firstOf(w).valueAt(a.Place), w.valueAt(a.Place)
		return now == "" || !w.answer.tells(told) || w.answer.tells(now)
	})
}
