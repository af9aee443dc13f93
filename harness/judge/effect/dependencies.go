package effect

import (
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// dependencies says what a change depends on. What follows the values of a request or names its rows is work. This file
// asks about rows, and dependencies_amounts.go about numbers.
type dependencies struct {
	declared Declared
	facts    *Facts
	names    *naming
	tables   *tableSet
	controls *controlSet
	answers  *answerSet
}

// contents lists what new rows of one table hold, apart from their own id and from times that say now.
func (w *measured) contents(rows []*row) []string {
	flat, now := make([]values, len(rows)), w.now
	for i, r := range rows {
		flat[i] = delta.Flatten(r.last)
	}
	var id *path
	if len(rows) > 0 && (w.Key == "" || !strings.Contains(rows[0].id, w.Key)) {
		for _, at := range flat[0].Paths() {
			isID := at.Inner == "" || at.Column == "_id"
			for i := 0; isID && i < len(rows); i++ {
				isID = flat[i][at] != "" && strings.Contains(rows[i].id, flat[i][at]) && len(flat[i][at]) > len(rows[i].id)/2
			}
			if isID {
				id = &at
				break
			}
		}
	}
	list := make([]string, len(rows))
	for i, v := range flat {
		var text strings.Builder
		for _, at := range v.Paths() {
			if (id == nil || at != *id) && !now.explains(scalar{}, delta.Parse(v[at])) {
				text.WriteString(at.String() + "=" + v[at] + null)
			}
		}
		list[i] = text.String()
	}
	return list
}

// repeatsRow reports whether each repetition adds a row to a table that equals one of its execution, and names the work.
func (dp *dependencies) repeatsRow(table string) bool {
	var references []map[reference]bool
	for _, w := range dp.controls.ownRepetitions() {
		first, again := dp.controls.firstOf(w), w.newRows(table)
		all := w.contents(append(first.newRows(table), again...))
		before, now := all[:len(all)-len(again)], all[len(all)-len(again):]
		slices.Sort(before)
		isNew := func(content string) bool {
			_, found := slices.BinarySearch(before, content)
			return !found
		}
		if len(now) == 0 || slices.ContainsFunc(now, isNew) {
			return false
		}
		references = append(references, dp.referencesIn(again, first))
	}
	usual := inAll(dp.controls.fresh, func(w *measured) map[reference]bool { return dp.referencesIn(w.newRows(table), w) })
	for ref := range usual {
		if len(references) > 0 && !slices.ContainsFunc(references, func(seen map[reference]bool) bool { return !seen[ref] }) {
			return true
		}
	}
	return false
}

// reference is a value that names the new row of an execution in another table. Without a table it names the key.
type reference struct {
	at    path
	table string
}

// referencesIn finds the values by which some rows name the work of an execution. A log has the key and a copy of the
// answer as well, so these count only in a message, which is sent for someone to act on it.
func (dp *dependencies) referencesIn(rows []*row, of *measured) map[reference]bool {
	out, answer := map[reference]bool{}, of.answer.values()
	work := of.tablesByID(func(r *row) bool {
		return !strings.Contains(r.id, of.Key) && !talliesOf(dp.controls.repetitions, rowsOf(r.table, added)).some((*tally).nonzero)
	})
	for _, r := range rows {
		v := delta.Flatten(r.last)
		if r.store != Messages && len(answer) > 1 && hasAll(v, answer) {
			continue
		}
		for at, text := range v {
			if r.store == Messages && of.Key != "" && strings.Contains(text, of.Key) {
				out[reference{at: at}] = true
			}
			for _, word := range wordsOf(text) {
				for _, table := range work[word] {
					if table != r.table {
						out[reference{at, table}] = true
					}
				}
			}
		}
	}
	return out
}

// hasAll reports whether a row has every member of a document, under its name.
func hasAll(row, document values) bool {
	named := map[[2]string]bool{} // each value with each ending of its path
	for at, text := range row {
		for rest := at.Inner; strings.Contains(rest, "."); {
			_, rest, _ = strings.Cut(rest, ".")
			named[[2]string{rest, text}] = true
		}
	}
	for member, text := range document {
		if !named[[2]string{member.String(), text}] {
			return false
		}
	}
	return true
}

// wordsOf lists the ids that a text may name: itself, and its parts, as "order:17" names 17.
func wordsOf(text string) []string {
	const separators = ` :/#,;="'`
	if !strings.ContainsAny(text, separators) || delta.Parse(text).N != nil {
		return []string{text}
	}
	return append(strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(separators, r) }), text)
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
func (dp *dependencies) holdsValueOfRequest(table string) bool {
	return len(inAll(dp.controls.withVaried(dp.controls.firsts, rowsOf(table, added)), func(w *measured) map[copied]bool {
		out := map[copied]bool{}
		for _, r := range w.newRows(table) {
			w.addCopies(out, r, r.document().values())
		}
		return out
	})) > 0
}

// appendsValueOfRequest is holdsValueOfRequest for an array, whose length is the place. A document store keeps a
// product's reviews in the array products.reviews, where an SQL database has rows.
func (dp *dependencies) appendsValueOfRequest(length Place) bool {
	return len(inAll(dp.controls.withVaried(dp.controls.firsts, aspect{Place: length, quantity: amount}), func(w *measured) map[copied]bool {
		out := map[copied]bool{}
		for _, r := range w.rows {
			for at := range r.cells {
				if !at.Length || dp.names.place(r.store, r.table, at) != length {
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
func (dp *dependencies) holdsOnlyKeys(table string) bool {
	if dp.tables.stores[table].HoldsKeys() || talliesOf(dp.controls.repetitions, rowsOf(table, added)).some((*tally).nonzero) {
		return false
	}
	return !slices.ContainsFunc(dp.controls.fresh, func(w *measured) bool {
		rows := w.newRows(table)
		if len(rows) != 1 || w.Key == "" {
			return true
		}
		content := rows[0].content(w.Key, w.now)
		return len(content) != 1 || !strings.Contains(content[0], w.Key)
	})
}

// namesToldRow reports whether the new rows of a table name the row whose id each client is told.
func (dp *dependencies) namesToldRow(table string) bool {
	for ref := range inAll(dp.controls.fresh, func(w *measured) map[reference]bool { return dp.referencesIn(w.newRows(table), w) }) {
		if dp.answers.toldTables()[ref.table] {
			return true
		}
	}
	return false
}

// namesOperation reports whether the new rows of a table name the key or the work of each execution.
func (dp *dependencies) namesOperation(table string) bool {
	named := inAll(dp.controls.fresh, func(w *measured) map[reference]bool { return dp.referencesIn(w.newRows(table), w) })
	return len(named) > 0 || len(dp.controls.fresh) == 0 && dp.controls.inEachExecution(table, func(w *measured) bool {
		return len(dp.referencesIn(w.newRows(table), w)) > 0
	})
}

// repeatsKind reports whether each repetition writes the kind of row by which an execution records its work, such as a
// second "order_placed". That proves a fault only if the profile or the target file says that replays have their own kind.
func (dp *dependencies) repeatsKind(table string) bool {
	own := dp.controls.ownRepetitions()
	if !dp.declared.AuditsReplays && !dp.names.kinds[table].declared || len(own) == 0 || !dp.recordsWork(table) {
		return false
	}
	return !slices.ContainsFunc(own, func(w *measured) bool {
		return !slices.ContainsFunc(w.newRows(table), func(again *row) bool {
			return slices.ContainsFunc(dp.controls.firstOf(w).newRows(table),
				func(first *row) bool { return dp.isSameKind(first, again) })
		})
	})
}

// recordsWork reports whether each execution commits a row of a table together with its work, and names that work in it.
func (dp *dependencies) recordsWork(table string) bool {
	_, repetitions := dp.facts.singleRequests()
	repeated := countChanges(repetitions...)
	isWork := func(c Change) bool { return repeated[c.TableName()] == 0 }
	isApart := func(w *measured) bool { return !w.commitsWith(table, isWork) }
	return !slices.ContainsFunc(dp.controls.fresh, isApart) && (dp.namesOperation(table) || dp.namesPath(table))
}

// namesPath reports whether the new rows of a table have an id from the path of each request.
func (dp *dependencies) namesPath(table string) bool {
	fresh, _ := dp.facts.singleRequests()
	return len(fresh) >= leastFresh && slices.ContainsFunc((&form{fresh: fresh, seesPath: true}).learnLinks(nil), func(l link) bool {
		return l.access == access{table, added} && l.origin == fromRequest && strings.HasPrefix(l.name, "path ")
	})
}

// isSameKind compares the column of kinds. Without one, the rows must agree in all the words that both have.
func (dp *dependencies) isSameKind(first, again *row) bool {
	was, is := first.document().values(), again.document().values()
	if column, known := dp.names.kinds[first.table]; known {
		return was[column.at] == is[column.at]
	}
	shared := slices.DeleteFunc(slices.Collect(maps.Keys(was)), func(at path) bool {
		return wordIn(was[at]) == "" || wordIn(is[at]) == "" || delta.Parse(was[at]).N != nil
	})
	return len(shared) > 0 && !slices.ContainsFunc(shared, func(at path) bool { return was[at] != is[at] })
}
