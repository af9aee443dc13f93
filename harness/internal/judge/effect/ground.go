package effect

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// The grounds of a statement about a place. Only a declared or a shown effect can fail a service.
const (
	groundDeclared = "declared" // the target file says it
	groundKnown    = "known"    // it follows from what a broker or a protocol does
	groundShown    = "shown"    // the controls show it
	groundAssumed  = "assumed"  // nothing does
)

// ground says how it is known that a place holds the work of an operation.
type ground struct {
	kind  string
	doubt string // of an assumption: why it may be wrong, in a whole sentence
}

var declaredWork, shownWork = ground{kind: groundDeclared}, ground{kind: groundShown}

func assumedWork(doubt string) ground { return ground{groundAssumed, doubt} }

func (g ground) proves() bool { return g.kind != groundAssumed }

// groundOf classifies an aspect by the controls alone. The check of a test classifies it for all stages: their own
// controls can contradict a proof, but they cannot make one.
func (m *Model) groundOf(a aspect) ground {
	a.value = ""
	g, known := m.grounds[a]
	if !known {
		if g = m.findGround(a); g == shownWork && len(m.facts.Reference) > 0 && talliesOf(m.reference().fresh, a).all((*tally).nonzero) {
			g = m.reference().groundOf(a)
		}
		m.grounds[a] = g
	}
	return g
}

func (m *Model) findGround(a aspect) ground {
	d, store := m.facts.Declared, m.stores[a.Table]
	_, isID := m.numbering[a.Place]
	switch {
	case a.In(d.Once), slices.Contains(d.OnceCalls, a.Table), a.Column == "" && slices.Contains(d.Counted, a.Table):
		return declaredWork
	case store == Calls:
		return m.groundOfCall(a.Table)
	case store == Messages && !m.namesOperation(a.Table):
		return assumedWork("The message names no operation, so it may only wake its receivers.")
	case store == Messages:
		return shownWork
	case store == Files:
		return assumedWork("A file may be a log.")
	case isID:
		return assumedWork("It holds the id of a new row, and ids may have gaps.")
	case m.expires[a.Table] && (a.quantity != amount || !m.followsRequest(a)):
		return assumedWork("It expires, as a cache or a limit does.")
	case m.isMain(a.Place):
		return shownWork
	case a.quantity == added:
		return m.groundOfRows(a.Table)
	case !m.isOfSingleRequests(a):
		return assumedWork("No single " + m.words().Request + " changes it.")
	case a.quantity == amount && m.isStepOfOne(a):
		return m.groundOfCount(a)
	case a.quantity == amount && len(m.fresh) > 0 && m.mayMeasureAttempts(a):
		return assumedWork("It grows by the size of an attempt, as a meter does.")
	case (a.quantity == holds || a.quantity == filled) && m.notesCall(a.Place):
		return assumedWork("It may note the outcome of a call, which a fault can leave unknown.")
	}
	return shownWork
}

// isOfSingleRequests reports whether a request without a race or a fault changes the place of an aspect.
func (m *Model) isOfSingleRequests(a aspect) bool {
	has := func(w *measured) bool {
		for q := range filled + 1 {
			if t := w.of(a.as(q)); t.nonzero() || t.updated() {
				return true
			}
		}
		return false
	}
	return slices.ContainsFunc(m.firsts, has) || slices.ContainsFunc(m.serial, has) || slices.ContainsFunc(m.others, has)
}

// isStepOfOne reports whether the controls move a number only by one. A new row with a one is the first step.
func (m *Model) isStepOfOne(a aspect) bool {
	steps := talliesOf(m.withVaried(m.firsts, a), a)
	if m.showsWrites[a.Table] { // otherwise the net change of several requests is no step
		steps = append(steps, talliesOf(m.serial, a)...)
	}
	return steps.some((*tally).nonzero) && !steps.some(func(t *tally) bool { return t.large || !t.updated() && t.exceedsOne() })
}

// valueOfKeys is the number that the keys of a table hold, in a store of keys.
func valueOfKeys(table string) aspect { return aspect{Place: Place{table, "value"}, quantity: amount} }

// groundOfCount judges a step of one. It is work if it uses something up, if the client is told of it, if it counts
// what the requests have sent, or if nothing else can be the work. Otherwise it may count attempts, versions or the
// generations of a cache.
func (m *Model) groundOfCount(a aspect) ground {
	steps := append(talliesOf(m.firsts, a), talliesOf(m.serial, a)...)
	usesUp := steps.some(func(t *tally) bool { return t.existing && t.net.Sign() < 0 })
	if usesUp || m.isTold(a.Place) || steps.some((*tally).exists) && !m.hasWorkBesideCounts() {
		return shownWork
	}
	if m.appendsValueOfRequest(a.Place) {
		return shownWork
	}
	return assumedWork("It moves in steps of one, as a count of attempts does.")
}

// hasWorkBesideCounts reports whether an execution does more than count, and note its key.
func (m *Model) hasWorkBesideCounts() bool {
	return slices.ContainsFunc(m.effects(), func(a aspect) bool {
		if a.quantity == added {
			return m.isMain(a.Place) || !m.stores[a.Table].holdsRows() || m.holdsValueOfRequest(a.Table)
		}
		return a.quantity.isSum() && !m.isStepOfOne(a)
	})
}

// groundOfRows judges new rows beside the main effect. They may be a part of the work, or the history of its attempts.
func (m *Model) groundOfRows(table string) ground {
	ofExecutions := talliesOf(m.fresh, rowsOf(table, added)).some((*tally).nonzero)
	switch {
	case m.stores[table].HoldsKeys() && m.isStepOfOne(valueOfKeys(table)):
		return assumedWork("Its keys begin at one, as counts of attempts do.")
	case m.keepsAnswers(table), m.holdsAmountOfRequest(table):
		return shownWork
	case !ofExecutions, len(m.toldTables()) == 0, m.namesToldRow(table), m.holdsValueOfRequest(table):
		return shownWork
	}
	return assumedWork("Its rows hold nothing that was asked for or answered, so they may record attempts.")
}

// holdsAmountOfRequest reports whether a column of the new rows of a table follows a number of the request or the answer.
// A document in a column does not count: a log has a copy of the request.
func (m *Model) holdsAmountOfRequest(table string) bool {
	return len(inAll(m.withVaried(m.fresh, rowsOf(table, added)), func(w *measured) map[path]bool { return w.amountsIn(table, w) })) > 0
}

// addsAmount reports whether a new row of a window has a number of the first execution.
func (m *Model) addsAmount(w *measured, table string) bool {
	if len(m.fresh) == 0 || !m.stores[table].holdsRows() {
		return false
	}
	if m.kinds.isKind(table) {
		return m.repeatsAmount(w, table)
	}
	return len(w.amountsIn(table, m.fresh[0])) > 0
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

// copied says that a value of the request stands at a path of the data.
type copied struct{ from, to path }

// addCopies notes which values of a row, or of a part of it, the request has too. Its key does not count.
func (w *measured) addCopies(found map[copied]bool, r *row, part values) {
	for at, text := range part {
		if text == w.Key || text == r.id || text == "" {
			continue
		}
		for _, from := range w.request.pathsOf(text) {
			found[copied{from, at}] = true
		}
	}
}

// holdsValueOfRequest reports whether the new rows of a table hold the same member of each request, apart from its key.
func (m *Model) holdsValueOfRequest(table string) bool {
	return len(inAll(m.withVaried(m.firsts, rowsOf(table, added)), func(w *measured) map[copied]bool {
		out := map[copied]bool{}
		for _, r := range w.newRows(table) {
			w.addCopies(out, r, r.document().values())
		}
		return out
	})) > 0
}

// appendsValueOfRequest is holdsValueOfRequest for an array, whose length is the place. A document store keeps a
// product's reviews in the array products.reviews, where an SQL database has rows.
func (m *Model) appendsValueOfRequest(length Place) bool {
	return len(inAll(m.withVaried(m.firsts, aspect{Place: length, quantity: amount}), func(w *measured) map[copied]bool {
		out := map[copied]bool{}
		for _, r := range w.rows {
			for at := range r.cells {
				if !at.Length || m.place(r.store, r.table, at) != length {
					continue
				}
				for _, element := range r.document().values().Elements(at) {
					w.addCopies(out, r, element)
				}
			}
		}
		return out
	})) > 0
}

// holdsOnlyKeys reports whether each execution adds one row to a table that has its key, and else only its own id and
// the time. No repetition adds one, so the row may be what tells the service that the key is taken.
func (m *Model) holdsOnlyKeys(table string) bool {
	if m.stores[table].HoldsKeys() || talliesOf(m.repetitions, rowsOf(table, added)).some((*tally).nonzero) {
		return false
	}
	return !slices.ContainsFunc(m.fresh, func(w *measured) bool {
		rows := w.newRows(table)
		if len(rows) != 1 || w.Key == "" {
			return true
		}
		content := rows[0].content(w.Key, newClock(m.facts.Started, w.End))
		return len(content) != 1 || !strings.Contains(content[0], w.Key)
	})
}

// namesToldRow reports whether the new rows of a table name the row whose id each client is told.
func (m *Model) namesToldRow(table string) bool {
	for ref := range inAll(m.fresh, func(w *measured) map[reference]bool { return m.referencesIn(w.newRows(table), w) }) {
		if m.toldTables()[ref.table] {
			return true
		}
	}
	return false
}

// notesCall reports whether an execution fills a value into its own row, and makes a call without a key. No retry can
// find out what became of such a call, so a correct service may leave the value open.
func (m *Model) notesCall(p Place) bool {
	updated := talliesOf(m.fresh, aspect{Place: p, quantity: filled}).some((*tally).updated)
	return updated && slices.ContainsFunc(m.fresh[0].rows, func(r *row) bool { return r.store == Calls && readCall(r).mayActTwice() })
}
