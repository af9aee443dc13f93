package effect

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file is about calls to hosts that the target file does not name. Nobody has said which of them are work, and
// which only report on each attempt. What it does not prove to be work is a question.

// callsForOperation reports whether each execution makes such a call, and says in it what its operation is about: by
// the key or by the id of one of its new rows. A value of its request is enough only in a call that surely writes: a
// search or a quote has such values too.
func (m *Model) callsForOperation(table string) bool {
	if !slices.Contains(m.facts.Declared.UndeclaredCalls, table) || m.soundsLikeBookkeeping(Place{Table: pathWords.Replace(table)}) {
		return false
	}
	return len(m.fresh) > 0 && !slices.ContainsFunc(m.fresh, func(w *measured) bool {
		work := w.tablesByID(func(r *row) bool { return r.store.holdsRows() })
		return !slices.ContainsFunc(w.newRows(table), func(call *row) bool { return w.isAboutOperation(call, work) })
	})
}

var pathWords = strings.NewReplacer("/", " ", "-", " ")

// sentCall is the part of a call that tells a read from a write.
type sentCall struct {
	Method, Key string
	Body        struct{ Query string }
}

func readCall(call *row) (c sentCall) {
	_ = json.Unmarshal(call.last, &c) // a body of another form is no GraphQL
	return c
}

// writes is true for a call with an idempotency key, or with a method that nobody reads with.
func (c sentCall) writes() bool {
	return c.Key != "" || c.Method == "PUT" || c.Method == "PATCH" || c.Method == "DELETE"
}

var graphQuery, graphMutation = regexp.MustCompile(`(?m)^\s*(query\b[^{]*)?\{`), regexp.MustCompile(`\bmutation\b`)

// isQuery is true for a document of GraphQL that can only read.
func (c sentCall) isQuery() bool {
	return graphQuery.MatchString(c.Body.Query) && !graphMutation.MatchString(c.Body.Query)
}

func (w *measured) isAboutOperation(call *row, work map[string][]string) bool {
	sent := readCall(call)
	if sent.isQuery() {
		return false
	}
	isWork := func(id string) bool { return work[id] != nil }
	for at, text := range flatten(call.last) {
		if at.column == "method" || at.column == "key" {
			continue
		}
		if w.Key != "" && strings.Contains(text, w.Key) || slices.ContainsFunc(wordsOf(text), isWork) {
			return true
		}
		if sent.writes() && w.request.hasMember(text) {
			return true
		}
	}
	return false
}

// callsForWork reports whether such a call is work if a race or a fault makes it twice. One that says when it was made
// may report on the attempt, and one more call among queries may be a query.
func (m *Model) callsForWork(table string) bool {
	return m.callsForOperation(table) && !slices.ContainsFunc(m.fresh, func(w *measured) bool {
		return slices.ContainsFunc(w.newRows(table), func(call *row) bool {
			return len(m.timesIn(call, w)) > 0 || readCall(call).isQuery()
		})
	})
}

// timesIn lists the values of a call that say now.
func (m *Model) timesIn(call *row, w *measured) (times []string) {
	now := newClock(m.facts.Started, w.End)
	for _, value := range flatten(call.last) {
		if now.explains(scalar{}, parse(value)) {
			times = append(times, value)
		}
	}
	return times
}

// hasFraction matches a time that is finer than a second, so that two attempts do not have the same.
var hasFraction = regexp.MustCompile(`\d[.,]\d|\d{13}`)

// repeatsCall reports whether each repetition makes a call of its execution again, word for word. A report on an attempt
// has its time, its outcome or an id of its own. A new idempotency key makes no difference.
func (m *Model) repeatsCall(table string) bool {
	own := m.repetitions[:m.ownRepetitions()]
	return len(own) > 0 && m.callsForOperation(table) && !slices.ContainsFunc(own, func(w *measured) bool {
		return !slices.ContainsFunc(w.newRows(table), func(again *row) bool {
			same := func(first *row) bool { return maps.Equal(withoutKey(first), withoutKey(again)) }
			coarse := func(time string) bool { return !hasFraction.MatchString(time) }
			return !readCall(again).isQuery() && slices.ContainsFunc(m.firstOf(w).newRows(table), same) &&
				!slices.ContainsFunc(m.timesIn(again, w), coarse)
		})
	})
}

func withoutKey(call *row) values {
	v := flatten(call.last)
	delete(v, path{column: "key"})
	return v
}
