package effect

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// learnKinds finds the kinds that the target file names, and those that the single requests show. Only a repetition
// that leaves out some work shows a kind. One that is simply executed again may have other words too: its order says
// "returning customer" instead of "new customer".
func learnKinds(f Facts) rowKinds {
	kinds := rowKinds{}
	executions, repetitions := f.singleRequests()
	repeated := countChanges(repetitions...)
	leavesOutWork := len(executions) >= leastFresh && !containsKeys(repeated, countChanges(executions[0]))
	for _, table := range tablesWithNewRows(slices.Concat(executions, repetitions)) {
		if f.Declared.ignores(Place{Table: table}) {
			continue
		}
		column := f.Declared.kindsOf(table)
		if leavesOutWork && repeated[table] > 0 && f.mayHoldKinds(table) {
			// A number may also count or measure, so the profile or the file must say that there are kinds. After a
			// rewind an id looks like a code, unless a second repetition shows that it counts on.
			codes := (f.Declared.AuditsReplays || column.declared) && (!f.Declared.Rewound || len(repetitions) > 1)
			column = column.learn(insertedInto(table, executions, codes), insertedInto(table, repetitions, codes))
		}
		if column.declared || column.work != nil {
			kinds[table] = column
		}
	}
	return kinds
}

func tablesWithNewRows(windows []*Window) (tables []string) {
	for _, w := range windows {
		for _, c := range w.Changes {
			if c.Old == nil && c.Store.holdsRows() && !c.Store.HoldsKeys() {
				addLine(&tables, c.TableName())
			}
		}
	}
	return tables
}

// kindsOf reads the entries of the target file that name a kind of a table. The first one decides the column.
func (d Declared) kindsOf(table string) kindColumn {
	kinds := kindColumn{ignored: map[string]bool{}}
	for _, entry := range slices.Concat(d.NotCompared, d.Once) {
		part, inTable := strings.CutPrefix(entry, table+".")
		name, word, isKind := strings.Cut(part, "=")
		if !inTable || !isKind || kinds.declared && name != kinds.at.String() {
			continue
		}
		column, _, _ := strings.Cut(name, ".")
		kinds.at = path{Column: column, Inner: strings.TrimPrefix(name, column)}
		kinds.declared = true
		if slices.Contains(d.NotCompared, entry) {
			kinds.ignored[kindWord(word)] = true
		}
	}
	return kinds
}

// mayHoldKinds reports whether other words in the rows of repetitions can stand for another kind of row.
func (f Facts) mayHoldKinds(table string) bool {
	d := f.Declared
	executions, repetitions := f.singleRequests()
	hasOwnRules := slices.Contains(d.Elsewhere, table) && !slices.Contains(d.Counted, table)
	if hasOwnRules {
		return false
	}
	if slices.ContainsFunc(slices.Concat(executions, repetitions), func(w *Window) bool { return w.edits(table) }) {
		return false
	}
	toldOfNewRow := !slices.ContainsFunc(repetitions, func(w *Window) bool { return !w.tellsRowOf(table) })
	return !toldOfNewRow && !f.logsEachRequest(table, executions[0])
}

// logsEachRequest reports whether requests without work add as many rows to a table as an execution does, which
// commits them on their own. The whole table is a log then; see learnAttempts.
func (f Facts) logsEachRequest(table string, execution *Window) bool {
	if execution.commitsWith(table, func(Change) bool { return true }) {
		return false
	}
	alike, usual := map[Kind]int{}, countChanges(execution)[table]
	for i := range f.Controls {
		if w := &f.Controls[i]; countChanges(w)[table] == usual {
			alike[w.Kind]++
		}
	}
	return alike[NoWork] >= leastFresh || alike[Invalid] >= leastFresh
}

// countChanges counts the changes of some windows by their tables.
func countChanges(windows ...*Window) map[string]int {
	counts := map[string]int{}
	for _, w := range windows {
		for _, c := range w.Changes {
			counts[c.TableName()]++
		}
	}
	return counts
}

func containsKeys(all, some map[string]int) bool {
	return !slices.ContainsFunc(slices.Collect(maps.Keys(some)), func(key string) bool { return all[key] == 0 })
}

// edits reports whether a window updates or deletes a row of a table.
func (w *Window) edits(table string) bool {
	return slices.ContainsFunc(w.Changes, func(c Change) bool { return c.Old != nil && c.TableName() == table })
}

// tellsRowOf reports whether the answer has the id of a row that the window has written to a table.
func (w *Window) tellsRowOf(table string) bool {
	answer := &document{text: w.Answer}
	return slices.ContainsFunc(w.Changes, func(c Change) bool {
		return c.Row != "" && c.TableName() == table && answer.hasMember(c.Row)
	})
}

// commitsWith reports whether a transaction writes to a table, and makes a certain change in another one.
func (w *Window) commitsWith(table string, is func(Change) bool) bool {
	own := map[string]bool{}
	for i, c := range w.Changes {
		if c.TableName() == table {
			own[transactionOf(w.Changes, i)] = true
		}
	}
	for i, c := range w.Changes {
		if c.TableName() != table && own[transactionOf(w.Changes, i)] && is(c) {
			return true
		}
	}
	return false
}

// insertion has the rows that one request has added to a table.
type insertion struct {
	request *document
	rows    []values
	codes   bool // a whole number may be a kind
}

func insertedInto(table string, windows []*Window, codes bool) (list []insertion) {
	for _, w := range windows {
		one := insertion{request: &document{text: w.Request}, codes: codes}
		for _, c := range w.Changes {
			if c.Old == nil && c.TableName() == table {
				one.rows = append(one.rows, delta.Flatten(c.New))
			}
		}
		list = append(list, one)
	}
	return list
}

// words lists what the rows say at a path, without their numbers and ids. It is nil unless each row has a text there
// that is no number, no time, and no copy of a value of the request; or a code.
func (in insertion) words(at path) map[string]bool {
	words := map[string]bool{}
	for _, row := range in.rows {
		text, filled := row[at]
		isWord := delta.Parse(text).N == nil && !slices.ContainsFunc(wordsOf(text), in.request.hasMember)
		if !filled || at.Element || !isWord && !(in.codes && isCode(text)) {
			return nil
		}
		words[kindWord(text)] = true
	}
	return words
}

// commonWords are the words at a path, if all requests that have added rows agree on them; otherwise nil.
func commonWords(requests []insertion, at path) (common map[string]bool) {
	for _, in := range requests {
		if len(in.rows) == 0 {
			continue
		}
		words := in.words(at)
		if words == nil || common != nil && !maps.Equal(common, words) {
			return nil
		}
		common = words
	}
	return common
}

// learn chooses the column in which each execution writes a word that no repetition does. Of several, it takes a
// whole column before a part of one, and then the longest words: "order_placed" says more than "info".
func (k kindColumn) learn(executions, repetitions []insertion) kindColumn {
	if slices.ContainsFunc(executions, func(in insertion) bool { return len(in.rows) == 0 }) {
		return k
	}
	var found []kindColumn
	for _, at := range executions[0].rows[0].Paths() {
		first, again := commonWords(executions, at), commonWords(repetitions, at)
		maps.DeleteFunc(first, func(word string, _ bool) bool { return again[word] })
		if len(first) > 0 && len(again) > 0 && (!k.declared || at == k.at) {
			found = append(found, kindColumn{at: at, work: first, ignored: k.ignored, declared: k.declared})
		}
	}
	if len(found) == 0 {
		return k
	}
	return slices.MinFunc(found, func(a, b kindColumn) int {
		return cmp.Or(cmp.Compare(len(a.at.Inner), len(b.at.Inner)), cmp.Compare(b.letters(), a.letters()))
	})
}

func (k kindColumn) letters() (n int) {
	for word := range k.work {
		if !isCode(word) {
			n += len(word)
		}
	}
	return n
}
