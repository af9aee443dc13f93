package effect

import "slices"

// groundSet says whether a place is declared, shown or only assumed to hold work.
type groundSet struct {
	declared     Declared
	tables       *tableSet
	idColumns    *idColumns
	controls     *controlSet
	answers      *answerSet
	dependencies *dependencies
	calls        *callSet
	rules        *ruleSet
	work         *workSet

	reference func() *groundSet // by the controls of Facts.Reference; nil if there are none
	known     map[aspect]ground // the results of groundOf
}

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
func (gr *groundSet) groundOf(a aspect) ground {
	a.value = ""
	g, known := gr.known[a]
	if !known {
		if g = gr.findGround(a); g == shownWork && gr.reference != nil &&
			talliesOf(gr.reference().controls.fresh, a).all((*tally).nonzero) {
			g = gr.reference().groundOf(a)
		}
		gr.known[a] = g
	}
	return g
}

func (gr *groundSet) findGround(a aspect) ground {
	d, store := gr.declared, gr.tables.stores[a.Table]
	_, isID := gr.idColumns.numbering[a.Place]
	switch {
	case a.In(d.Once), slices.Contains(d.OnceCalls, a.Table), a.Column == "" && (slices.Contains(d.Counted, a.Table) || gr.rules.isAudit(a.Table)):
		return declaredWork
	case store == Calls:
		return gr.calls.groundOfCall(a.Table)
	case store == Messages && !gr.dependencies.namesOperation(a.Table):
		return assumedWork("The message names no operation, so it may only wake its receivers.")
	case store == Messages:
		return shownWork
	case store == Files:
		return assumedWork("A file may be a log.")
	case isID:
		return assumedWork("It holds the id of a new row, and ids may have gaps.")
	case d.meaningOf(a.Place).isWork():
		return shownWork
	case d.meaningOf(a.Place) == MayBeOfAttempt:
		return assumedWork("A duplicate that does no work writes it too, so it may only note the attempt.")
	case gr.tables.expires[a.Table] && (a.quantity != amount || !gr.dependencies.followsRequest(a)):
		return assumedWork("It expires, as a cache or a limit does.")
	case gr.work.isMain(a.Place):
		return shownWork
	case a.quantity == added:
		return gr.groundOfRows(a.Table)
	case !gr.controls.isOfSingleRequests(a):
		return assumedWork("No single " + gr.declared.Words().Request + " changes it.")
	case a.quantity == amount && gr.dependencies.isStepOfOne(a):
		return gr.groundOfCount(a)
	case a.quantity == amount && len(gr.controls.fresh) > 0 && gr.dependencies.mayMeasureAttempts(a):
		return assumedWork("It grows by the size of an attempt, as a meter does.")
	case (a.quantity == holds || a.quantity == filled) && gr.notesCall(a.Place):
		return assumedWork("It may note the outcome of a call, which a fault can leave unknown.")
	}
	return shownWork
}

// groundOfCount judges a step of one. It is work if it uses something up, if the client is told of it, if it counts
// what the requests have sent, or if nothing else can be the work. Otherwise it may count attempts, versions or the
// generations of a cache.
func (gr *groundSet) groundOfCount(a aspect) ground {
	steps := append(talliesOf(gr.controls.firsts, a), talliesOf(gr.controls.serial, a)...)
	usesUp := steps.some(func(t *tally) bool { return t.existing && t.net.Sign() < 0 })
	if usesUp || gr.answers.isTold(a.Place) || steps.some((*tally).exists) && !gr.hasWorkBesideCounts() {
		return shownWork
	}
	if gr.dependencies.appendsValueOfRequest(a.Place) {
		return shownWork
	}
	return assumedWork("It moves in steps of one, as a count of attempts does.")
}

// hasWorkBesideCounts reports whether an execution does more than count, and note its key.
func (gr *groundSet) hasWorkBesideCounts() bool {
	return slices.ContainsFunc(gr.work.effects(), func(a aspect) bool {
		if a.quantity == added {
			return gr.work.isMain(a.Place) || !gr.tables.stores[a.Table].holdsRows() || gr.dependencies.holdsValueOfRequest(a.Table)
		}
		return a.quantity.isSum() && !gr.dependencies.isStepOfOne(a)
	})
}

// groundOfRows judges new rows beside the main effect. They may be a part of the work, or the history of its attempts.
func (gr *groundSet) groundOfRows(table string) ground {
	ofExecutions := talliesOf(gr.controls.fresh, rowsOf(table, added)).some((*tally).nonzero)
	switch {
	case gr.tables.stores[table].HoldsKeys() && gr.dependencies.isStepOfOne(valueOfKeys(table)):
		return assumedWork("Its keys begin at one, as counts of attempts do.")
	case gr.answers.keepsAnswers(table), gr.dependencies.holdsAmountOfRequest(table):
		return shownWork
	case !ofExecutions, len(gr.answers.toldTables()) == 0, gr.dependencies.namesToldRow(table),
		gr.dependencies.holdsValueOfRequest(table):
		return shownWork
	}
	return assumedWork("Its rows hold nothing that was asked for or answered, so they may record attempts.")
}

// notesCall reports whether an execution fills a value into its own row, and makes a call without a key. No retry can
// find out what became of such a call, so a correct service may leave the value open.
func (gr *groundSet) notesCall(p Place) bool {
	updated := talliesOf(gr.controls.fresh, aspect{Place: p, quantity: filled}).some((*tally).updated)
	return updated && slices.ContainsFunc(gr.controls.fresh[0].rows,
		func(r *row) bool { return r.store == Calls && readCall(r).mayActTwice() })
}

// opensSums reports whether an execution adds a row to a table only if there is none to add its amount to. The number
// of new rows then depends on the requests before it, and the sum is compared in its place.
func (gr *groundSet) opensSums(table string) bool {
	rows := rowsOf(table, added)
	if gr.groundOf(rows) == declaredWork || gr.answers.toldTables()[table] {
		return false
	}
	return slices.ContainsFunc(slices.Concat(gr.controls.fresh, gr.controls.serial), func(w *measured) bool {
		addsToOld := func(a aspect) bool {
			t := w.of(a)
			return a.Table == table && a.quantity == amount && t.existing && t.updated() &&
				talliesOf(gr.controls.fresh, a).accumulates() && !gr.rules.exempt(a)
		}
		return !w.Mixed && len(w.newRows(table)) < max(1, w.Done) && slices.ContainsFunc(gr.controls.usual, addsToOld)
	})
}
