package effect

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// A mark is a value that only one operation has. The controls show where each kind of mark lands:
//
//	request  POST /orders/41/refunds, key 9f2c…     answer  {"id": 7}
//	rows     keys {key: 9f2c…}   refunds {id: 7, order: 41}   ledger {refund: 7}
//
// No name counts. A link holds if each fresh control has its own value of the source there.

// giver is where a mark comes from.
type giver int

const (
	fromKey giver = iota
	fromRequest
	fromAnswer
	fromRow // the id of a row that the operation has added
)

// source is one kind of mark.
type source struct {
	origin giver
	name   string // the field of the request, the member of the answer, or the table
	route  string // of an answer
}

// link says that a mark stands at a path of the rows that an operation writes.
type link struct {
	landing
	when  values // what such a row must have, because other routes put other ids there
	route string
}

// rowID is the path of what identifies a row.
var rowID = path{Column: null}

// distinctive is the length of a generated token. A shorter mark may stand in a text by chance.
const distinctive = 12

func idOf(c Change) string { return strings.Trim(c.Row, `"`) }

// valuesToSearch has the values of a changed row, with its id.
func valuesToSearch(c Change) values {
	row := delta.Flatten(c.New)
	if row == nil {
		row = delta.Flatten(c.Old)
	}
	if row == nil {
		row = values{}
	}
	if c.Row != "" {
		row[rowID] = idOf(c)
	}
	return row
}

// marksOf lists what may be the marks of a control. A value has only the first of its sources.
func (f *form) marksOf(w *Window) map[source]string {
	marks, sent := map[source]string{}, map[string]bool{w.Key: true}
	marks[source{origin: fromKey}] = w.Key
	for name, value := range f.fieldsOf(w.Key, w.Path, w.Request) {
		marks[source{origin: fromRequest, name: name}], sent[value] = value, true
	}
	for at, value := range delta.Flatten([]byte(w.Answer)) {
		renews := func(again *Window) bool {
			repeated, has := delta.Flatten([]byte(again.Answer))[at]
			return again.Key == w.Key && has && repeated != value
		}
		if !at.Element && !at.Length && !slices.ContainsFunc(f.agains, renews) && (!sent[value] || len(value) < distinctive) {
			marks[source{fromAnswer, at.String(), f.ID}] = value
		}
	}
	for _, c := range w.Changes {
		if s := (source{origin: fromRow, name: c.TableName()}); c.Old == nil && c.Store.holdsRows() && marks[s] == "" {
			marks[s] = idOf(c)
		}
	}
	maps.DeleteFunc(marks, func(_ source, value string) bool { return value == "" || delta.IsTime(value) })
	return marks
}

// ownMarks has the marks of each fresh control, by the sources that each has with a value of its own.
func (f *form) ownMarks() (each []map[source]string) {
	seen := map[source]map[string]bool{}
	for _, w := range f.fresh {
		each = append(each, f.marksOf(w))
		for s, value := range each[len(each)-1] {
			if seen[s] == nil {
				seen[s] = map[string]bool{}
			}
			seen[s][value] = true
		}
	}
	for _, marks := range each {
		maps.DeleteFunc(marks, func(s source, _ string) bool { return len(seen[s]) < len(f.fresh) })
	}
	return each
}

// landing is a link, as far as one control shows it.
type landing struct {
	source
	access
	at      path
	inText  bool // the mark is a part of the value
	written bool // an update has put it there
}

func landingsIn(w *Window, marks map[source]string) map[landing]bool {
	found := map[landing]bool{}
	for _, c := range w.Changes {
		row, before, how := valuesToSearch(c), delta.Flatten(c.Old), accessOf(c)
		for at, text := range row {
			words := wordsOf(text)
			for s, mark := range marks {
				l := landing{s, how, at, text != mark, how.quantity == changed && at != rowID && before.Text(at) != text}
				holds := slices.Contains(words, mark) || len(mark) >= distinctive && strings.Contains(text, mark)
				if holds && l.isSound(mark, text == row[rowID]) {
					found[l] = true
				}
			}
		}
	}
	return found
}

// isSound rules out what may be equal by chance. Counters run in step: those of two tables, and a count in an answer.
func (l landing) isSound(mark string, isID bool) bool {
	switch {
	case l.origin == fromRow && l.name == l.table:
		return l.at == rowID && l.quantity != added
	case len(mark) >= distinctive:
		return true
	case isID && l.at != rowID:
		return false
	case l.origin == fromAnswer:
		return l.quantity == added
	case l.quantity == added:
		return !isID || l.origin == fromKey
	}
	return l.origin != fromRequest || l.at == rowID || !delta.IsDecimal(mark)
}

// learnLinks finds those of a form. all are the forms of the run.
func (f *form) learnLinks(all []*form) (links []link) {
	seen := map[landing]int{}
	for i, marks := range f.ownMarks() {
		for l := range landingsIn(f.fresh[i], marks) {
			seen[l]++
		}
	}
	maps.DeleteFunc(seen, func(_ landing, n int) bool { return n < len(f.fresh) })
	first := f.marksOf(f.fresh[0])
	for l := range seen {
		found := link{landing: l, when: values{}, route: f.ID}
		isShort := len(first[l.source]) < distinctive
		if isShort && l.origin == fromAnswer && !f.isToldRow(l, seen) {
			continue
		}
		sound := true
		for _, other := range all {
			if telling, writes := f.apartFrom(other, l.access); isShort && writes && other.ID != f.ID && l.at != rowID {
				maps.Copy(found.when, telling)
				sound = sound && len(telling) > 0
			}
		}
		if sound {
			links = append(links, found)
		}
	}
	slices.SortFunc(links, func(a, b link) int {
		return cmp.Or(cmp.Compare(a.origin, b.origin), cmp.Compare(a.name, b.name), cmp.Compare(a.at.String(), b.at.String()))
	})
	return links
}

// isToldRow chooses among tables that number their rows alike. It takes the row that has most values of the answer.
func (f *form) isToldRow(l landing, all map[landing]int) bool {
	shared := func(table string) (n int) {
		answer := delta.Flatten([]byte(f.fresh[0].Answer))
		for _, c := range f.fresh[0].Changes {
			for at, text := range delta.Flatten(c.New) {
				if accessOf(c) == (access{table, added}) && answer.Text(at) == text {
					n++
				}
			}
		}
		return n
	}
	for other := range all {
		if l.at == rowID && other.at == rowID && other.source == l.source && other != l && shared(other.table) >= shared(l.table) {
			return false
		}
	}
	return true
}

// echo says that each answer has a distinctive value of its request. That value goes into no row that others write
// too, so no answer can rightly read that of another request.
type echo struct {
	source
	member string
}

// sharesValue reports whether the first control has written a value into a row that was there before.
func (f *form) sharesValue(value string) bool {
	var rows rowSet
	return slices.ContainsFunc(f.fresh[0].Changes, func(c Change) bool {
		r, _ := rows.apply(c, c.Table)
		return r.existed && strings.Contains(string(c.New), value)
	})
}

func (f *form) learnEchoes() (echoes []echo) {
	each := f.ownMarks()
	for s, mark := range each[0] {
		for _, at := range (&document{text: f.fresh[0].Answer}).pathsOf(mark) {
			echoed := s.origin == fromRequest && len(mark) >= distinctive && !f.sharesValue(mark)
			for i, w := range f.fresh {
				echoed = echoed && delta.At([]byte(w.Answer), at.String()).String() == each[i][s]
			}
			if echoed {
				echoes = append(echoes, echo{s, at.String()})
			}
		}
	}
	slices.SortFunc(echoes, func(a, b echo) int { return cmp.Compare(a.member, b.member) })
	return echoes
}
