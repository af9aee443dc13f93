package effect

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// Model is what the controls show about each place of a service. It is not safe for concurrent use.
type Model struct {
	facts Facts

	idle, fresh, repetitions, refusals, keyless, serial []*measured

	stores      map[string]Store
	showsWrites map[string]bool           // tables whose store shows each write
	background  map[write]map[string]bool // with the amounts that were seen
	advanced    map[Place]bool            // a request moves it further than the clock explains
	expiring    bool                      // there are rows that expire

	answerStores map[string]bool // tables that keep the answer to each key
	drained      map[string]bool // tables whose new rows are deleted again: queues and locks
	numbering    map[Place]bool  // holds the id of a new row: it hands out ids, or points to the latest
	copied       map[Place]bool  // a new row has its value in another column
	overwritten  map[Place]bool  // requests give one row new values again and again
	repeated     []string        // places that cannot be compared, mostly because repetitions change them
	usual        []aspect        // of the fresh controls

	controls Comparison // what the controls alone show
}

// leastFresh is how many fresh controls it takes to tell generated values from others.
const leastFresh = 2

// Classify learns from the controls how each place behaves.
func Classify(f Facts) *Model {
	m := &Model{
		facts: f, stores: map[string]Store{}, showsWrites: map[string]bool{}, background: map[write]map[string]bool{},
		advanced: map[Place]bool{}, drained: map[string]bool{}, overwritten: map[Place]bool{},
	}
	m.idle = m.measureAll(f.Controls, Idle)
	m.learnBackground()
	m.fresh = m.measureAll(f.Controls, Fresh)
	for _, a := range aspectsOf(m.fresh...) {
		fresh := talliesOf(m.fresh, a)
		if a.quantity.isSum() && fresh.all((*tally).updated) {
			m.advanced[a.Place] = true
		}
		if a.quantity == changed && fresh.shareRows() {
			m.overwritten[a.Place] = true
		}
		if generated := (a.quantity == holds || a.quantity == became) && !fresh.constant(); !generated {
			m.usual = append(m.usual, a)
		}
	}
	m.repetitions, m.refusals = m.measureAll(f.Controls, Repetition), m.measureAll(f.Controls, Refusal)
	m.keyless, m.serial = m.measureAll(f.Controls, Keyless), m.measureAll(f.Controls, Serial)
	for _, w := range m.serial {
		w.optional, w.controls = m.measure(w.Window, w.Optional), m.measureAll(w.Controls, Fresh)
	}
	m.answerStores = inAll(m.fresh, (*measured).answerStores)
	m.findNumbering()
	m.findDrained()
	m.controls = m.compareControls()
	return m
}

func (m *Model) measureAll(windows []Window, kind Kind) (list []*measured) {
	for i := range windows {
		if w := &windows[i]; w.Kind == kind {
			list = append(list, m.measure(w, w.Changes))
		}
	}
	return list
}

// inAll returns what is found in each of the windows.
func inAll[T comparable](windows []*measured, find func(*measured) map[T]bool) map[T]bool {
	seen, out := map[T]int{}, map[T]bool{}
	for _, w := range windows {
		for found := range find(w) {
			if seen[found]++; seen[found] == len(windows) {
				out[found] = true
			}
		}
	}
	return out
}

// answerStores finds the tables with a new row that has the key of a request and its answer.
func (w *measured) answerStores() map[string]bool {
	out, answer := map[string]bool{}, strings.TrimSpace(w.Answer)
	var document any
	if json.Unmarshal([]byte(answer), &document) != nil {
		document = nil
	}
	if len(flatten([]byte(answer))) == 0 && !strings.ContainsAny(answer, " <") { // "ok" or "7" stands in many rows
		return out
	}
	forms := []string{answer, hex.EncodeToString([]byte(answer)), base64.StdEncoding.EncodeToString([]byte(w.Answer))}
	for _, r := range w.rows {
		keyed := strings.Contains(r.id, w.Key) || bytes.Contains(r.last, []byte(w.Key))
		if r.isNew() && keyed && hasAnswer(gjson.ParseBytes(r.last), document, forms, 0) {
			out[r.table] = true
		}
	}
	return out
}

// hasAnswer reports whether a member of an object is an answer, as a document or in one of its written forms.
func hasAnswer(object gjson.Result, document any, forms []string, depth int) (found bool) {
	object.ForEach(func(_, member gjson.Result) bool {
		found = slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(member.Str, form) })
		if member = unwrap(member); !found && member.Type == gjson.JSON && depth < deepest {
			found = reflect.DeepEqual(member.Value(), document) || hasAnswer(member, document, forms, depth+1)
		}
		return !found
	})
	return found
}

// findNumbering finds the places that hold ids. Of several counters that run in step with the ids, only one hands them
// out, and the controls do not show which.
func (m *Model) findNumbering() {
	m.numbering = inAll(m.fresh, func(w *measured) map[Place]bool { return w.copiedNumbers(true) })
	m.copied = inAll(m.fresh, func(w *measured) map[Place]bool { return w.copiedNumbers(false) })
	var counters []Place
	for p := range m.numbering {
		if !talliesOf(m.fresh, aspect{Place: p}).some(func(t *tally) bool { return t.large }) {
			counters = append(counters, p)
		}
	}
	for _, p := range counters {
		m.numbering[p], m.copied[p] = len(counters) == 1, true
	}
}

// copiedNumbers finds the updated numbers that a new row has as its id, or else in any column.
func (w *measured) copiedNumbers(asID bool) map[Place]bool {
	used := map[string]bool{}
	note := func(text string) {
		for _, digits := range strings.FieldsFunc(text, func(r rune) bool { return r < '0' || r > '9' }) {
			used[strings.TrimLeft(digits, "0")] = true
		}
	}
	for _, r := range w.rows {
		switch {
		case !r.isNew():
		case asID:
			note(withoutRandom(r.id))
		default:
			for _, text := range flatten(r.last) {
				if !parse(text).time {
					note(withoutRandom(text))
				}
			}
		}
	}
	out := map[Place]bool{}
	for _, r := range w.rows {
		for at, c := range r.cells {
			if r.existed && c.by.Sign() > 0 && (used[c.last] || used[c.first] && c.by.Cmp(one) == 0) {
				out[at.place(r.store, r.table)] = true
			}
		}
	}
	return out
}

// withoutRandom removes UUIDs and hashes, in which any short number occurs by chance.
func withoutRandom(text string) string { return randomWord.ReplaceAllString(text, "") }

var randomWord = regexp.MustCompile(`[0-9A-Za-z-]{20,}`)

func (m *Model) findDrained() {
	for _, w := range slices.Concat(m.idle, m.fresh, m.serial) {
		for _, r := range w.rows {
			if r.gone && (!r.existed || talliesOf(m.fresh, rowsOf(r.table, added)).some((*tally).nonzero)) {
				m.drained[r.table] = true
			}
		}
	}
}

func (m *Model) declaresOnceIn(table string) bool {
	return slices.ContainsFunc(m.facts.Declared.Once, func(d string) bool {
		return strings.HasPrefix(d, table+".") || Place{Table: table}.In([]string{d})
	})
}

// keepsAnswers reports whether a table is the store of keys. The rules about replays judge what it holds.
func (m *Model) keepsAnswers(table string) bool {
	return m.answerStores[table] && !slices.Contains(m.facts.Declared.Counted, table) && !m.declaresOnceIn(table)
}

// exempt reports whether an aspect is no effect, by a declaration or by its behaviour.
func (m *Model) exempt(a aspect) bool {
	switch d := m.facts.Declared; {
	case a.In(d.NotCompared):
		return true
	case a.In(d.Once):
		return false
	case slices.Contains(d.Elsewhere, a.Table) && !slices.Contains(d.Counted, a.Table):
		return true
	case m.keepsAnswers(a.Table):
		return a.quantity != added || m.stores[a.Table] == Redis
	}
	return m.numbering[a.Place]
}
