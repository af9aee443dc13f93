package effect

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// workSet says what the work of an execution is, and which part of that work is its main effect.
type workSet struct {
	declared     Declared
	facts        *Facts
	names        *naming
	tables       *tableSet
	controls     *controlSet
	answers      *answerSet
	dependencies *dependencies
	queues       *queueSet
	sessions     *sessionEdits
	rules        *ruleSet

	main func() map[Place]bool // the result of mainPlaces
}

// effects lists what a fresh request does and a repetition does not, apart from keeping the answer and what expires.
func (wk *workSet) effects() []aspect {
	return slices.DeleteFunc(wk.controls.changesOfExecutions(), func(a aspect) bool {
		mayLast := !wk.tables.expires[a.Table] && wk.tables.stores[a.Table] != Unnamed
		return talliesOf(wk.controls.repetitions, a).some((*tally).nonzero) || wk.rules.exempt(a) ||
			wk.answers.keepsAnswers(a.Table) || !mayLast
	})
}

// isUnprotected reports whether a repetition does all that an execution does. The effect must be among that, unless the
// service can have one out of sight.
func (wk *workSet) isUnprotected() bool {
	f := wk.facts
	if !f.Declared.NoEvidence || f.Declared.Shared || len(f.Missing)+len(f.NotChecked)+len(f.Open)+len(wk.sessions.editsOfExecutions()) > 0 {
		return false
	}
	return !slices.ContainsFunc(wk.controls.changesOfExecutions(), func(a aspect) bool {
		return wk.tables.stores[a.Table] == Unnamed || !talliesOf(wk.controls.ownRepetitions(), a).accumulates()
	})
}

// isOnlyTrace reports whether the work of a service may be out of sight, so that only a count shows how often it is
// done: a repetition does all that an execution does, or an execution only keeps a row of which no client is told.
func (wk *workSet) isOnlyTrace(count Place, during Kind) bool {
	elsewhere := func(a aspect) bool { return during != Tested || a.Table != count.Table }
	return len(wk.answers.toldTables()) == 0 && !slices.ContainsFunc(wk.effects(), elsewhere)
}

// isMain reports whether a place holds what the operation is for, so that no hint may propose to ignore it: the rows
// whose id the answer has, or an amount that is taken or moved. Without those it is any amount, or the only change.
func (wk *workSet) isMain(p Place) bool {
	if d := wk.declared; p.In(d.Once) || p.Column == "" && slices.Contains(d.Counted, p.Table) {
		return true
	}
	return wk.main()[p]
}

func (wk *workSet) mainPlaces() map[Place]bool {
	var plain, amounts, all []Place
	for _, a := range wk.controls.changesOfExecutions() {
		if wk.rules.exempt(a) || wk.answers.keepsAnswers(a.Table) || wk.tables.expires[a.Table] || wk.queues.drained[a.Table] {
			continue
		}
		fresh := talliesOf(wk.controls.withVaried(wk.controls.fresh, a), a)
		isAmount := a.quantity.isSum() && fresh.accumulates() && fresh.some(func(t *tally) bool { return t.large })
		switch all = append(all, a.Place); {
		case a.quantity == added && (wk.answers.toldTables()[a.Table] || wk.answers.isAnnounced(a.Table)), a.quantity == moved,
			isAmount && fresh[0].net.Sign() < 0:
			plain = append(plain, a.Place)
		case isAmount && wk.dependencies.isAmountOfWork(a):
			amounts = append(amounts, a.Place)
		}
	}
	if len(all) == 1 && len(wk.sessions.editsOfExecutions()) == 0 {
		plain = all
	} else if len(plain) == 0 {
		plain = amounts
	}
	main := map[Place]bool{}
	for _, p := range plain {
		main[p] = true
	}
	return main
}

// onlyKeyIn names the table in which an execution saves its key, if it is seen to do nothing else; otherwise "".
func (wk *workSet) onlyKeyIn() string {
	isWork := func(a aspect) bool { return !wk.dependencies.holdsOnlyKeys(a.Table) }
	if seen := wk.effects(); wk.declared.NoEvidence && len(seen) > 0 && !slices.ContainsFunc(seen, isWork) {
		return seen[0].Table
	}
	return ""
}

// isState reports whether each fresh request leaves the same word at a place, in rows that may be the main effect.
func (wk *workSet) isState(p Place) bool {
	mayBeMain := wk.isMain(Place{Table: p.Table}) || len(wk.main()) == 0 && !wk.tables.stores[p.Table].HoldsKeys()
	return mayBeMain && slices.ContainsFunc(wk.controls.usual, func(u aspect) bool {
		return u.Place == p && u.quantity == holds && wordIn(u.value) != "" && talliesOf(wk.controls.fresh, u).all((*tally).nonzero)
	})
}

// changesWithState reports whether a place is updated only in rows whose state has moved on from that of the controls.
func (wk *workSet) changesWithState(w *measured, p Place) bool {
	rows := 0
	for r := range w.cellsAt(p) {
		moved := false
		for at, c := range r.cells {
			state := wk.names.place(r.store, r.table, at)
			moved = moved || wk.isState(state) && !wk.controls.isUsual(aspect{state, holds, c.last})
		}
		if rows++; !moved {
			return false
		}
	}
	return rows > 0
}

// marksOfExecutions lists, for each transaction of an execution, its writes that every fresh request makes and no
// repetition does. If it adds or removes rows, these are enough: an update may happen to change nothing.
func (wk *workSet) marksOfExecutions() (marks [][]write) {
	allWrites := func(w *measured) map[write]bool {
		all := map[write]bool{}
		for _, writes := range w.transactions() {
			maps.Copy(all, writes)
		}
		return all
	}
	usual := inAll(wk.controls.fresh, allWrites)
	for _, w := range wk.controls.repetitions {
		for kind := range allWrites(w) {
			delete(usual, kind)
		}
	}
	for _, writes := range wk.controls.fresh[0].transactions() {
		mark := slices.DeleteFunc(slices.Collect(maps.Keys(writes)), func(kind write) bool { return !usual[kind] })
		counts := func(kind write) bool { return !wk.rules.exempt(aspect{Place: kind.Place, quantity: kind.quantity}) }
		if rows := slices.DeleteFunc(slices.Clone(mark), func(kind write) bool { return kind.quantity == changed }); slices.ContainsFunc(rows, counts) {
			mark = rows
		}
		if slices.ContainsFunc(mark, counts) {
			marks = append(marks, mark)
		}
	}
	return marks
}

// isApart reports whether each execution commits a row of a table without its main effect, and never changes that row.
func (wk *workSet) isApart(table string) bool {
	if !wk.tables.stores[table].holdsRows() || wk.queues.drained[table] {
		return false
	}
	isMain := func(w write) bool { return wk.isMain(w.Place) }
	return !slices.ContainsFunc(wk.controls.fresh, func(w *measured) bool {
		apart := false
		for _, writes := range w.transactions() {
			apart = apart || writes[write{Place{Table: table}, added}] && !slices.ContainsFunc(slices.Collect(maps.Keys(writes)), isMain)
		}
		return !apart || slices.ContainsFunc(w.newRows(table), func(r *row) bool { return len(r.cells) > 0 })
	})
}

// isBalance reports whether each fresh request moves a lasting number by more than one, in a row that was there before.
func (wk *workSet) isBalance(a aspect) bool {
	moves := func(t *tally) bool { return t.existing && t.large }
	return a.quantity == amount && !wk.tables.expires[a.Table] && !wk.rules.exempt(a) && talliesOf(wk.controls.fresh, a).all(moves)
}

// worksBesideSession reports whether an execution does more in the stores than note its key.
func (wk *workSet) worksBesideSession() bool {
	return slices.ContainsFunc(wk.effects(), func(a aspect) bool { return !wk.dependencies.holdsOnlyKeys(a.Table) })
}

// workInSession says why nothing can be compared, if executions change a session and do no other work; otherwise "".
func (wk *workSet) workInSession() string {
	at := slices.IndexFunc(wk.controls.fresh, func(w *measured) bool { return len(w.sessions) > 0 })
	if at < 0 || !wk.declared.NoEvidence || wk.worksBesideSession() {
		return ""
	}
	mayBeWork := func(a aspect) bool { return wk.tables.expires[a.Table] || !wk.rules.exempt(a) } // as the row with its key may
	if slices.ContainsFunc(wk.controls.changesOfExecutions(), mayBeWork) && len(wk.sessions.editsOfExecutions()) == 0 {
		return ""
	}
	return wk.changesOnlySession(wk.controls.fresh[at])
}

func (wk *workSet) changesOnlySession(w *measured) string {
	s, _ := wk.declared.SessionOf(w.sessions[0])
	return fmt.Sprintf("changes only the client's session; to compare that, write once: [%s]", s.Place().Declaration())
}

// mayHoldTokens reports whether each execution adds to a table a row that expires, and whose own text its answer hands
// out. A client that has lost that answer may get another token by logging in. But the row may also be a gift card.
func (wk *workSet) mayHoldTokens(table string) bool {
	lacksToken := func(w *measured) bool {
		rows := w.newRows(table)
		return len(rows) == 0 || !readRecord(rows[0].last, rows[0].id).endsAfter(w.End)
	}
	if len(wk.controls.fresh) == 0 || slices.ContainsFunc(wk.controls.fresh, lacksToken) {
		return false
	}
	r := wk.controls.fresh[0].newRows(table)[0]
	values := r.document().values()
	return slices.ContainsFunc(values.Paths(), func(at path) bool {
		p, text := wk.names.place(r.store, r.table, at), values.Text(at)
		return delta.Parse(text).N == nil && !strings.Contains(r.id, text) && wk.answers.isTold(p) && !wk.rules.isHeldElsewhere(p)
	})
}
