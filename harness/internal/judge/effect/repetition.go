package effect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
)

// firstOf finds the execution that a window repeats; nil if the controls do not have it.
func (m *Model) firstOf(repetition *measured) *measured {
	if m.facts.Declared.Identical { // its key does not tell
		for _, w := range slices.Backward(m.firsts) {
			if !w.End.After(repetition.End) {
				return w
			}
		}
	}
	if i := slices.IndexFunc(m.firsts, func(w *measured) bool { return w.Key == repetition.Key }); i >= 0 {
		return m.firsts[i]
	}
	return nil
}

// ownRepetitions is the number of repetitions that have a fresh control. They come first.
func (m *Model) ownRepetitions() (n int) {
	for n < len(m.repetitions) && m.firstOf(m.repetitions[n]) != nil {
		n++
	}
	return n
}

// repeatedChange classifies an aspect that repetitions have. The values in their new rows belong to those rows.
func (m *Model) repeatedChange(a aspect) (d Difference, found bool) {
	again := talliesOf(m.repetitions, a)
	at := slices.IndexFunc(again, (*tally).nonzero)
	switch {
	case at < 0, m.exempt(a), m.stores[a.Table] == Unnamed:
		return d, false
	case a.quantity.isSum() && !(again[at].updated() && again[at].existing):
		return d, false
	case !a.quantity.isSum() && a.quantity != added && a.quantity != removed && a.quantity != changed:
		return d, false
	}
	w := m.repetitions[at]
	first := m.firstOf(w) // nil at an endpoint that only the serial controls know
	d = m.newDifference(a, Repetition, again...)
	d.Usual = d.Usual || d.Store == Files // only repetitions record them
	if first == nil {
		d.Usual = talliesOf(m.serial, a).all((*tally).nonzero)
	} else {
		d.Example = m.changesAt(first, a.Place)
		d.Example = d.Example[:min(1, len(d.Example))]
	}
	d.Example = append(d.Example, m.changesAt(w, a.Place)...)
	d.More, d.Steady, d.Queue = true, first == nil || again[:m.ownRepetitions()].accumulates(), m.drained[a.Table]
	d.Own = d.Existing && m.isInOwnRows(a) && m.isInRecordOfKey(a)
	request := m.words().Request
	d.Expected, d.Seen = "no change by a repeated "+request, a.String()+" changed each time"
	if a.quantity == added {
		d.Carries = d.Carries || m.addsAmount(w, a.Table)
		d.Amounts, d.SameKind = m.repeatedColumns(a.Table), m.repeatsKind(a.Table)
	}
	voids := m.voidsAnswer(a)
	guessed := a.quantity == changed && m.mayHoldSecret(a.Place)
	if a.In(m.facts.Declared.Once) || voids || d.SameKind || !guessed && m.executesAgain(a, d, again[at], first == nil) {
		d.Class, d.Steady = Effect, true
	}
	d.BySize = a.quantity.isSum() && !d.ByOne && !m.expires[a.Table] && m.repeatsExecution(a) && m.mayMeasureAttempts(a)
	switch what := m.describeRepeated(a, d, again[at], first); {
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
			d.doubt(m.groundOf(a))
		}
	case a.quantity == added && d.KindIn != "":
		d.Sentence = fmt.Sprintf("A repeated %s added %s. A first %[1]s writes another kind of row there.", request, m.describeKind(a.Table))
	case a.quantity == added && first != nil && first.replacesRows(a.Table):
		d.Sentence = fmt.Sprintf("A repeated %s added a row to %s, where the first one had put its row in place of an equal one.", request, a.Place)
	default:
		d.Sentence = fmt.Sprintf("A repeated %s changed %s, which a first %[1]s does not.", request, a.Place)
	}
	return d, true
}

// isInOwnRows reports whether each execution creates the row that its repetitions update, and updates no older one.
func (m *Model) isInOwnRows(a aspect) bool {
	return talliesOf(m.fresh, rowsOf(a.Table, added)).all((*tally).nonzero) && !talliesOf(m.fresh, a).some((*tally).exists) &&
		!slices.ContainsFunc(m.repetitions[:m.ownRepetitions()], func(w *measured) bool {
			for r := range m.cellsAt(w, a.Place) {
				if !m.firstOf(w).wrote(r) {
					return true
				}
			}
			return false
		})
}

// isInRecordOfKey reports whether a number stands in the record of a key, beside the work. Only attempts under that key
// reach such a row. The quantity in a basket also rises by one, but its row is the work, and other requests add to it.
func (m *Model) isInRecordOfKey(a aspect) bool {
	if m.isMain(Place{Table: a.Table}) || m.holdsAllWork(a.Table) {
		return false
	}
	return m.keepsAnswers(a.Table) || m.inEachExecution(a.Table, func(w *measured) bool {
		hasKey := func(r *row) bool { return w.Key != "" && strings.Contains(r.id+string(r.last), w.Key) }
		return slices.ContainsFunc(w.newRows(a.Table), hasKey) && !w.request.hasMember(show(&w.of(a).net))
	})
}

// executesAgain reports whether what a repetition changes is known to be work.
func (m *Model) executesAgain(a aspect, d Difference, again *tally, elsewhere bool) bool {
	if slices.Contains(m.facts.Declared.OnceCalls, a.Table) {
		return true
	}
	if a.quantity == added && m.repeatsCall(a.Table) {
		return true
	}
	onlyChange := d.Steady && d.Usual && !isGET(a.Table) && !m.followsLookup(a.Table) && !m.expires[a.Table] && !d.Queue && m.isUnprotected() && !m.mayLog(a)
	switch {
	case a.quantity.isSum() && d.ByOne && d.Steady && m.usesUpNumbers(a.Place):
		return true
	case a.quantity.isSum() && d.ByOne, a.quantity == removed, a.quantity == changed:
		return onlyChange
	case a.quantity.isSum():
		return (m.repeatsExecution(a) || elsewhere && d.Usual && !again.timelike) && m.isAmountOfWork(a)
	case !d.Steady || !d.Usual || m.expires[a.Table] && !m.keepsAnswers(a.Table):
		return false
	case onlyChange, m.isAnnounced(a.Table), len(m.effects()) == 0 && inAll(m.repetitions, (*measured).toldRows)[a.Table]:
		return true
	}
	// The receiver of a call may only read, a file may be a log, and a worker may do a job once that is queued twice.
	mayBeRead := d.Store == Calls || d.Store == Files || d.Queue || m.isHandedOver(a.Table)
	return !mayBeRead && !m.mayLog(a) && m.repeatsRow(a.Table)
}

// usesUpNumbers reports whether a counter that numbers the rows of the work runs towards a limit in its own row, as that
// of seats does. Gaps in other numbers may cost nothing.
func (m *Model) usesUpNumbers(p Place) bool {
	n, numbers := m.numbering[p]
	if !numbers || m.keepsAnswers(n.table) || m.soundsLikeBookkeeping(p) {
		return false
	}
	now := newClock(m.facts.Started, m.fresh[0].End)
	for r, c := range m.cellsAt(m.fresh[0], p) {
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

// isAmountOfWork reports whether an amount cannot be the size of the attempt, or its cost in a limiter.
func (m *Model) isAmountOfWork(a aspect) bool {
	if m.expires[a.Table] || m.keepsAnswers(a.Table) || m.stores[a.Table].HoldsKeys() && m.mayCountInKey(a) {
		return m.followsRequest(a)
	}
	return !m.mayMeasureAttempts(a)
}

// mayCountInKey reports whether an amount in a store of keys may be a statistic. That only rises, and
// counts by one or stands beside the work.
func (m *Model) mayCountInKey(a aspect) bool {
	if m.facts.Declared.Guess {
		return m.soundsLikeBookkeeping(a.Place)
	}
	hasOtherWork := slices.ContainsFunc(m.usual, func(other aspect) bool { return other.Table != a.Table })
	return (hasOtherWork || m.isStepOfOne(a)) && talliesOf(m.fresh, a).all(func(t *tally) bool { return t.net.Sign() > 0 })
}

// voidsAnswer reports whether each repetition replaces a value in a row of its own operation, and its answer still has
// the old one.
func (m *Model) voidsAnswer(a aspect) bool {
	own := m.repetitions[:m.ownRepetitions()]
	if a.Column == "" || len(own) == 0 || !m.isTold(a.Place) || m.isShared(a.Place) && !m.holdsDigest(a.Place) {
		return false
	}
	return !slices.ContainsFunc(own, func(w *measured) bool {
		told, now := m.valueAt(m.firstOf(w), a.Place), m.valueAt(w, a.Place)
		return now == "" || !w.answer.tells(told) || w.answer.tells(now)
	})
}

func (m *Model) describeRepeated(a aspect, d Difference, again *tally, first *measured) string {
	r := evidence.Repeated{Table: a.Table, Column: a.Column, Added: a.quantity == added, Days: a.quantity == shift}
	switch {
	case a.Destination() != "":
		return "another message to " + a.Destination() + ", as the first time"
	case d.Store == Messages:
		return "another message " + a.Table + ", as the first time"
	case d.Store == Calls:
		call, _ := CallNames(a.Table, d.Mail)
		return "another " + call + ", as the first time"
	case d.Store == Files:
		return "more text in the " + a.Table
	case a.quantity == removed:
		r.Taken = "was deleted"
	case a.quantity == changed:
		r.Taken = "was changed"
	case a.quantity == amount, a.quantity == shift:
		if r.By = float(&again.net); d.Class != Effect && first != nil {
			r.First = float(&first.of(a).net)
		}
	}
	return r.String()
}

// repeatsExecution reports whether the first repetition of each request has changed an aspect as the request did.
func (m *Model) repeatsExecution(a aspect) bool {
	seen := map[*measured]bool{}
	for _, w := range m.repetitions {
		first := m.firstOf(w)
		if first == nil || seen[first] {
			continue
		}
		seen[first] = true
		pair := tallies{first.of(a), w.of(a)}
		if !pair.accumulates() || a.quantity != shift && !pair.constant() { // months differ in length
			return false
		}
	}
	return len(seen) > 0
}

func (m *Model) repeatedColumns(table string) (columns []string) {
	for _, a := range m.usual {
		if a.Table == table && a.quantity == amount && m.repeatsExecution(a) {
			columns = append(columns, a.Column)
		}
	}
	return columns
}

// namesOperation reports whether the new rows of a table name the key or the work of each execution.
func (m *Model) namesOperation(table string) bool {
	named := inAll(m.fresh, func(w *measured) map[reference]bool { return m.referencesIn(w.newRows(table), w) })
	return len(named) > 0 || len(m.fresh) == 0 && m.inEachExecution(table, func(w *measured) bool {
		return len(m.referencesIn(w.newRows(table), w)) > 0
	})
}
