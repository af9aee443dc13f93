package effect

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// This file is about calls by GET to hosts that the target file does not name. HTTP says that they only read, but some
// gateways act on them. The test invents their answers.

func isGET(table string) bool { return strings.HasPrefix(table, "GET ") }

// CallsTo names all calls to some services, for Declared.MayLose.
func CallsTo(services ...string) (kinds []string) {
	for _, service := range services {
		kinds = append(kinds, "* at "+service)
	}
	return kinds
}

// serviceOf is the host or the variable of a kind of call.
func serviceOf(kind string) string { return kind[strings.LastIndex(kind, " ")+1:] }

// findActingGETs finds the calls by GET that may act: those that pass on the id of a new row, a number of the request or a
// sentence, and those that a repetition makes with a query. All others are taken for reads.
func (ca *callSet) findActingGETs() map[string]bool {
	acting := map[string]bool{}
	hasQuery := func(call *row) bool { return delta.At(call.last, "body").IsObject() }
	for _, a := range aspectsOf(slices.Concat(ca.controls.firsts, ca.controls.agains)...) {
		if a.quantity == added && ca.tables.stores[a.Table] == Calls && isGET(a.Table) {
			lacksQuery := func(w *measured) bool { return !slices.ContainsFunc(w.newRows(a.Table), hasQuery) }
			acting[a.Table] = ca.passesOnID(a.Table) || ca.passesOnContent(a.Table) ||
				len(ca.controls.agains) > 0 && !slices.ContainsFunc(ca.controls.agains, lacksQuery)
		}
	}
	return acting
}

// passesOnID reports whether the query of each execution's GET has an id that the service has just made, and that
// nothing else has taken out of the service. The host cannot look up an id that it has never been told.
func (ca *callSet) passesOnID(table string) bool {
	return len(ca.controls.fresh) >= leastFresh && !slices.ContainsFunc(ca.controls.fresh, func(w *measured) bool {
		made := w.tablesByID(func(r *row) bool {
			return r.store.holdsRows() && !strings.Contains(r.id, w.Key) && !w.request.hasMember(r.id)
		})
		isMade := func(id string) bool { return made[id] != nil }
		passes := func(call *row) bool {
			for at, text := range call.document().values() {
				if at.Column == "body" && slices.ContainsFunc(wordsOf(text), isMade) {
					return true
				}
			}
			return false
		}
		tells := func(r *row) bool {
			return r.store == Messages || r.store == Calls && !isGET(r.table) && serviceOf(r.table) == serviceOf(table)
		}
		return !slices.ContainsFunc(w.newRows(table), passes) || slices.ContainsFunc(w.rows, tells)
	})
}

// passesOnContent reports whether the query of each execution's GET has a number of its request, or a sentence.
func (ca *callSet) passesOnContent(table string) bool {
	return ca.controls.inEachExecution(table, func(w *measured) bool {
		isAmount := func(word string) bool {
			return delta.Parse(word).IsNumber() && len(word) > 1 && w.request.hasMember(word)
		}
		return slices.ContainsFunc(w.newRows(table), func(call *row) bool {
			for at, text := range call.document().values() {
				if at.Column == "body" && (len(strings.Fields(text)) > 2 || slices.ContainsFunc(wordsOf(text), isAmount)) {
					return true
				}
			}
			return false
		})
	})
}

// followsLookup reports whether each execution asks a host about its operation before it makes a call there. The
// invented answer never shows the earlier call, so a service that trusts it calls again.
func (ca *callSet) followsLookup(table string) bool {
	return len(ca.controls.fresh) > 0 && !slices.ContainsFunc(ca.controls.fresh, func(w *measured) bool {
		work := w.storedByID()
		for _, c := range w.Changes {
			if c.Store != Calls || serviceOf(c.Table) != serviceOf(table) {
				continue
			}
			if call := (&row{last: c.New}); (isGET(c.Table) && !isGET(table) || readCall(call).isQuery()) && w.namesAny(call, work, true) {
				return false
			}
			if c.Table == table {
				break
			}
		}
		return true
	})
}
