package effect

import (
	"bytes"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// answerSet knows which rows and values a client is told of, and where the service stores its answers.
type answerSet struct {
	declared Declared
	names    *naming
	controls *controlSet

	answerStores map[string]bool        // the tables that keep the answer to each key
	toldTables   func() map[string]bool // the tables whose new row each answer names
	told         map[Place]bool         // the results of isTold
}

func learnAnswers(declared Declared, names *naming, controls *controlSet) *answerSet {
	return &answerSet{
		declared: declared, names: names, controls: controls,
		answerStores: inAll(controls.fresh, (*measured).answerStores),
		toldTables:   sync.OnceValue(func() map[string]bool { return inAll(controls.fresh, (*measured).toldRows) }),
		told:         map[Place]bool{},
	}
}

// answerStores finds the tables with a new row that has the key of a request and its answer.
func (w *measured) answerStores() map[string]bool {
	out := map[string]bool{}
	if w.answer.isOneWord() { // "ok" or "7" stands in many rows
		return out
	}
	stores := w.answer.finder()
	for _, r := range w.rows {
		keyed := strings.Contains(r.id, w.Key) || bytes.Contains(r.last, []byte(w.Key))
		if r.isNew() && keyed && stores(string(r.last)) {
			out[r.table] = true
		}
	}
	return out
}

// keepsAnswers reports whether a table is the store of keys. The rules about replays judge what it holds.
func (an *answerSet) keepsAnswers(table string) bool {
	return an.answerStores[table] && !slices.Contains(an.declared.Counted, table) && !an.declared.namesOnceIn(table)
}

// toldRows finds the tables with a new row whose id is in the answer.
func (w *measured) toldRows() map[string]bool {
	out := map[string]bool{}
	for _, r := range w.rows {
		if r.isNew() && r.id != "" && w.answer.hasMember(r.id) {
			out[r.table] = true
		}
	}
	return out
}

// isAnnounced reports whether each fresh control publishes the id that the service gave to its new row in a table. That
// tells others of the row, as an answer does.
func (an *answerSet) isAnnounced(table string) bool {
	return len(an.controls.fresh) >= leastFresh && !slices.ContainsFunc(an.controls.fresh, func(w *measured) bool {
		told := map[string]bool{}
		for _, r := range w.rows {
			if (Place{Table: r.table}).Destination() != "" {
				for _, text := range delta.Flatten(r.last) {
					told[text] = true
				}
			}
		}
		if len(told) == 0 {
			return true
		}
		return !slices.ContainsFunc(w.newRows(table), func(r *row) bool {
			return r.id != "" && told[r.id] && !w.request.hasMember(r.id) && !strings.Contains(r.id, w.Key)
		})
	})
}

// isKindOfMainRows reports whether a kind lies in the one table whose new row each answer names. An order that is
// marked "duplicate" may still be shipped.
func (an *answerSet) isKindOfMainRows(table string) bool {
	return an.names.kinds.isKind(table) && len(an.toldTables()) == 1 && an.toldTables()[an.names.kinds.stored(table)]
}

// copiesAnswer reports whether the name of a place lies in a store of answers.
func (an *answerSet) copiesAnswer(place string) bool {
	for table := range an.answerStores {
		if strings.HasPrefix(place, table+".") {
			return true
		}
	}
	return false
}

// isTold reports whether the answer to each execution has the value that it has written to a place.
func (an *answerSet) isTold(p Place) bool {
	told, known := an.told[p]
	if !known {
		told = an.controls.eachOwnValue(p, func(w *measured, value string) bool {
			return w.answer.tells(value) && !w.now.explains(scalar{}, delta.Parse(value))
		})
		an.told[p] = told
	}
	return told
}
