package effect

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// queueSet knows the tables whose rows come and go, and those through which a request hands its work to a job.
type queueSet struct {
	declared Declared
	facts    *Facts
	names    *naming
	tables   *tableSet
	jobs     jobRecords
	controls *controlSet
	answers  *answerSet

	drained   map[string]bool // the new rows of the table are deleted again, as those of queues and locks are
	exchanged map[Place]bool  // each execution takes a value of its request there, and leaves one of its answer
}

func (qs *queueSet) findDrained() {
	for _, w := range slices.Concat(qs.controls.idle, qs.controls.fresh, qs.controls.serial) {
		for _, r := range w.rows {
			if r.gone && (!r.existed || talliesOf(qs.controls.fresh, rowsOf(r.table, added)).some((*tally).nonzero)) {
				qs.drained[r.table] = true
			}
		}
	}
	qs.exchanged = qs.exchangedPlaces()
	for p := range qs.exchanged {
		delete(qs.drained, p.Table)
	}
	maps.DeleteFunc(qs.drained, func(table string, _ bool) bool { return qs.isSavedWhole(table) })
}

// isAwaited reports whether the fresh controls have waited for an aspect, so that it is compared.
func (qs *queueSet) isAwaited(a aspect) bool {
	return talliesOf(qs.controls.fresh, a).all((*tally).nonzero) || talliesOf(qs.controls.fresh, a.as(filled)).all((*tally).updated) ||
		qs.drained[a.Table] && talliesOf(qs.controls.fresh, rowsOf(a.Table, inserted)).all((*tally).nonzero)
}

// standsBesideQueue reports whether the client is told of the new row of a table, and the request itself queues its job
// elsewhere. An order is no queue if a message leads the worker to it.
func (qs *queueSet) standsBesideQueue(table string) bool {
	at := slices.IndexFunc(qs.facts.Controls, func(w Window) bool { return w.Kind == Handover })
	queues := func(c Change) bool { return c.Store == Messages || qs.jobs.has(c) }
	return at >= 0 && qs.answers.toldTables()[table] && slices.ContainsFunc(qs.facts.Controls[at].Changes, queues)
}

// isHandedOver reports whether a request may add a row to a table, and a job then work on that row.
func (qs *queueSet) isHandedOver(table string) bool {
	return qs.declared.Deferred && slices.ContainsFunc(qs.controls.fresh[0].newRows(table), func(r *row) bool {
		return len(r.cells) > 0 || !qs.tables.showsWrites[table] && qs.mayBeHandedOver(table) || r.store == Messages
	})
}

// mayBeHandedOver reports whether a request itself may write to a table, as far as the controls show.
func (qs *queueSet) mayBeHandedOver(table string) bool {
	at := slices.IndexFunc(qs.facts.Controls, func(w Window) bool { return w.Kind == Handover })
	return at < 0 || slices.ContainsFunc(qs.facts.Controls[at].Changes, func(c Change) bool { return qs.names.table(c) == table })
}

// exchangedPlaces finds the columns in which each execution deletes a value of its request, and adds one of its answer.
//
// A client may hand in a token, a ticket or a voucher, and get a new one. Rows then come and go as in a queue, but they
// are the work.
func (qs *queueSet) exchangedPlaces() map[Place]bool {
	return inAll(qs.controls.fresh, func(w *measured) map[Place]bool {
		handedIn, exchanged := map[Place]bool{}, map[Place]bool{}
		for _, r := range w.rows {
			if r.existed && r.gone && r.store.holdsRows() && !r.store.HoldsKeys() {
				for _, p := range w.placesOnlyIn(r, &w.request, &w.answer) {
					handedIn[p] = true
				}
			}
		}
		for _, r := range w.rows {
			if r.isNew() && len(handedIn) > 0 {
				for _, p := range w.placesOnlyIn(r, &w.answer, &w.request) {
					if handedIn[p] {
						exchanged[p] = true
					}
				}
			}
		}
		return exchanged
	})
}

// placesOnlyIn lists where a row has a text that is in one document and not in another. Numbers may be equal by chance.
func (w *measured) placesOnlyIn(r *row, one, other *document) (places []Place) {
	for at, text := range r.document().values() {
		if text != "" && text != null && delta.Parse(text).N == nil && one.hasMember(text) && !other.hasMember(text) {
			places = append(places, w.names.place(r.store, r.table, at))
		}
	}
	return places
}

// isSavedWhole reports whether only requests delete the rows of a table, and each repetition inserts equal ones again.
// That is a list, such as the dates of a series, and no queue. So the rows that stay are compared, and not those that
// were inserted. That needs a rewind, since each operation would delete the rows of the one before.
func (qs *queueSet) isSavedWhole(table string) bool {
	changesList := func(w *measured) bool { return !w.replacesRows(table) || w.of(rowsOf(table, added)).nonzero() }
	takesRow := func(w *measured) bool {
		return slices.ContainsFunc(w.rows, func(r *row) bool { return r.table == table && r.gone && (!r.existed || w.Kind != Fresh) })
	}
	return qs.declared.Rewound && len(qs.controls.repetitions) > 0 && !slices.ContainsFunc(qs.controls.repetitions, changesList) &&
		!slices.ContainsFunc(slices.Concat(qs.controls.idle, qs.controls.fresh), takesRow)
}
