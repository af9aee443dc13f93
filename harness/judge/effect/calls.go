package effect

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// This file is about calls to hosts that the target file does not name. Nobody has said which of them are work, and
// which only report on each attempt. What it does not prove to be work is a question.

// callSet tells the calls that do work from those that only read or report.
type callSet struct {
	declared Declared
	tables   *tableSet
	controls *controlSet
}

// groundOfCall says whether a call is work if a race or a fault makes it twice. One that says when it was made may
// report on the attempt, and one more call among queries may be a query.
func (ca *callSet) groundOfCall(table string) ground {
	mayReport := func(w *measured) bool {
		return slices.ContainsFunc(w.newRows(table), func(call *row) bool {
			return len(w.timesIn(call)) > 0 || readCall(call).isQuery()
		})
	}
	g := ca.purposeOfCall(table)
	if g.proves() && slices.ContainsFunc(ca.controls.firsts, mayReport) {
		return assumedWork("The call may only read, or report on its attempt.")
	}
	return g
}

// purposeOfCall is shown if each execution makes such a call, and says in it what its operation is about: by the key or
// by the id of one of its new rows. A value of its request is enough only in a call that surely writes: a search or a
// quote has such values too.
func (ca *callSet) purposeOfCall(table string) ground {
	inEach := func(is func(w *measured, call *row, work map[string][]string) bool) bool {
		return ca.controls.inEachExecution(table, func(w *measured) bool {
			work := w.storedByID()
			return slices.ContainsFunc(w.newRows(table), func(call *row) bool { return is(w, call, work) })
		})
	}
	switch {
	case !slices.Contains(ca.declared.UndeclaredCalls, table):
		return assumedWork("The target file does not list the call under once.")
	case ca.followsLookup(table):
		return assumedWork("The service asks that host first, and the test's invented answer never shows an earlier call.")
	case isGET(table) && !ca.passesOnID(table):
		return assumedWork("A GET should only read, but some hosts act on it.")
	case !inEach((*measured).isAboutOperation):
		return assumedWork("The call may only read, or report on its attempt.")
	case inEach((*measured).addressesDocument):
		return assumedWork("Its path ends with the id of the operation, so the call may only replace a document.")
	}
	return shownWork
}

// sentCall is the part of a call that tells a read from a write.
type sentCall struct {
	Method, Path, Key string
	Body              struct{ Query string }
}

func readCall(call *row) (c sentCall) {
	_ = json.Unmarshal(call.last, &c) // a body of another form is no GraphQL
	return c
}

// writes is true for a call with an idempotency key, or with a method that nobody reads with.
func (c sentCall) writes() bool {
	return c.Key != "" || c.Method == "PUT" || c.Method == "PATCH" || c.Method == "DELETE"
}

// mayActTwice is true for a call whose receiver cannot recognise a repetition.
func (c sentCall) mayActTwice() bool {
	return c.Key == "" && c.Method != "PUT" && c.Method != "GET" && !c.isQuery()
}

var graphQuery, graphMutation = regexp.MustCompile(`(?m)^\s*(query\b[^{]*)?\{`), regexp.MustCompile(`\bmutation\b`)

// isQuery is true for a document of GraphQL that can only read.
func (c sentCall) isQuery() bool {
	return graphQuery.MatchString(c.Body.Query) && !graphMutation.MatchString(c.Body.Query)
}

func (w *measured) isAboutOperation(call *row, work map[string][]string) bool {
	sent := readCall(call)
	return !sent.isQuery() && w.namesAny(call, work, sent.writes())
}

// addressesDocument reports whether a POST without a key goes to a path that ends with the key or the id of a new row.
func (w *measured) addressesDocument(call *row, work map[string][]string) bool {
	sent := readCall(call)
	last := sent.Path[strings.LastIndex(sent.Path, "/")+1:]
	return sent.mayActTwice() && last != "" && (last == w.Key || work[last] != nil)
}

// namesAny reports whether a call has the key or the id of some work, or with orRequest a value of the request.
func (w *measured) namesAny(call *row, work map[string][]string, orRequest bool) bool {
	isWork := func(id string) bool { return work[id] != nil }
	for at, text := range delta.Flatten(call.last) {
		if at.Column == "method" || at.Column == "key" {
			continue
		}
		if w.Key != "" && strings.Contains(text, w.Key) || slices.ContainsFunc(wordsOf(text), isWork) {
			return true
		}
		if orRequest && w.request.hasMember(text) {
			return true
		}
	}
	return false
}

// timesIn lists the values of a call that say now.
func (w *measured) timesIn(call *row) (times []string) {
	now := w.now
	for _, value := range delta.Flatten(call.last) {
		if now.explains(scalar{}, delta.Parse(value)) {
			times = append(times, value)
		}
	}
	return times
}

// hasFraction matches a time that is finer than a second, so that two attempts do not have the same.
var hasFraction = regexp.MustCompile(`\d[.,]\d|\d{13}`)

// repeatsCall reports whether each repetition makes a call of its execution again, word for word. A report on an attempt
// has its time, its outcome or an id of its own. A new idempotency key makes no difference.
func (ca *callSet) repeatsCall(table string) bool {
	own := ca.controls.ownRepetitions()
	return len(own) > 0 && ca.purposeOfCall(table).proves() && !slices.ContainsFunc(own, func(w *measured) bool {
		return !slices.ContainsFunc(w.newRows(table), func(again *row) bool {
			same := func(first *row) bool { return maps.Equal(withoutKey(first), withoutKey(again)) }
			coarse := func(time string) bool { return !hasFraction.MatchString(time) }
			return !readCall(again).isQuery() && slices.ContainsFunc(ca.controls.firstOf(w).newRows(table), same) &&
				!slices.ContainsFunc(w.timesIn(again), coarse)
		})
	})
}

func withoutKey(call *row) values {
	v := delta.Flatten(call.last)
	delete(v, path{Column: "key"})
	return v
}

// onlyReports reports whether a call is a query, or has the time of its attempt and nothing of its operation.
func (w *measured) onlyReports(call *row) bool {
	work := w.storedByID()
	return readCall(call).isQuery() || len(w.timesIn(call)) > 0 && !w.namesAny(call, work, true)
}
