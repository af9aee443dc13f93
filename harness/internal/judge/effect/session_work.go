package effect

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
)

// A session may hold work all the same, such as a cart. This file finds what keeps such a route from passing. That the
// session is work stays a guess, so it finds no violation.

// sessionValue is a place in the sessions.
type sessionValue struct {
	Session
	path string
}

// edit is what a window has done there.
type edit struct {
	by     float64 // the sum of its numbers has moved so far
	counts bool    // it has replaced a number, and not only added one, as a new message does
	asked  bool    // it has written a value of the request
	timed  bool    // it has moved a time further than the clock explains
}

// sessionEdits leaves out the sessions that begin or end in the window.
func (m *Model) sessionEdits(w *measured) map[sessionValue]edit {
	if w.edits != nil || len(w.sessions) == 0 {
		return w.edits
	}
	w.edits = map[sessionValue]edit{}
	created := map[string]bool{}
	for _, c := range w.sessions {
		created[c.Row] = created[c.Row] || c.Old == nil
		if !created[c.Row] && c.New != nil {
			m.addEdits(w, c)
		}
	}
	return w.edits
}

func (r sessionRecord) values() values {
	all := delta.Flatten(r.opened())
	maps.Copy(all, r.times)
	return all
}

func (m *Model) addEdits(w *measured, c Change) {
	s, _ := m.facts.Declared.SessionOf(c)
	before, after := recordsOf(c)
	old, now := before.values(), after.values()
	all := maps.Clone(old)
	maps.Copy(all, now)
	for at, text := range all {
		was, is := delta.Parse(old[at]), delta.Parse(now[at])
		v := sessionValue{s, at.Column + pattern(at.Inner)}
		isClock := newClock(m.facts.Started, w.End).explains(was, is)
		if old[at] == now[at] || isClock || m.facts.Declared.ignores(Place{c.TableName(), v.path}) {
			continue
		}
		e := w.edits[v]
		e.by += numberOrZero(is) - numberOrZero(was)
		e.counts = e.counts || was.N != nil && is.N != nil && !strings.HasSuffix(at.Inner, evidence.Length)
		e.asked = e.asked || is.N == nil && now[at] != "" && w.request.mentions(text)
		e.timed = isTime(text)
		w.edits[v] = e
	}
}

func numberOrZero(s scalar) float64 {
	if s.N == nil {
		return 0
	}
	return float(s.N)
}

// sameStep allows for numbers that were rounded in binary.
func sameStep(a, b float64) bool { return a != 0 && math.Abs(a-b) <= 1e-6*math.Abs(a) }

// countEdits is the number of windows that edit a value.
func (m *Model) countEdits(windows []*measured, v sessionValue) (n int) {
	for _, w := range windows {
		if _, found := m.sessionEdits(w)[v]; found {
			n++
		}
	}
	return n
}

// usualEdits lists the values that each execution edits, and no request without work.
func (m *Model) usualEdits() (list []sessionValue) {
	if len(m.fresh) == 0 {
		return nil
	}
	for v := range m.sessionEdits(m.fresh[0]) {
		if m.countEdits(m.fresh, v) == len(m.fresh) && m.countEdits(m.noWork, v) == 0 {
			list = append(list, v)
		}
	}
	slices.SortFunc(list, func(a, b sessionValue) int { return strings.Compare(a.path, b.path) })
	return list
}

// editsOfExecutions are the usual edits that no repetition makes, apart from a deadline.
func (m *Model) editsOfExecutions() []sessionValue {
	return slices.DeleteFunc(m.usualEdits(), func(v sessionValue) bool {
		return m.countEdits(m.repetitions, v) > 0 || m.sessionEdits(m.fresh[0])[v].timed
	})
}

// worksBesideSession reports whether an execution does more in the stores than note its key.
func (m *Model) worksBesideSession() bool {
	return slices.ContainsFunc(m.effects(), func(a aspect) bool { return !m.holdsOnlyKeys(a.Table) })
}

// addRepeatedEdits asks about a session in which a repetition does what its execution did.
func (m *Model) addRepeatedEdits(c *Comparison) {
	for _, v := range m.usualEdits() {
		if m.editsAgain(v) {
			c.add(v.difference(Repetition, "A repeated request changed %s in the client's session again."))
		}
	}
}

// editsAgain looks at the first repetition of each request. Beside other work, a message for the next page does not
// count: the repetition must move a number as far again, or write what was asked for.
func (m *Model) editsAgain(v sessionValue) bool {
	seen := map[*measured]bool{}
	for _, w := range m.repetitions[:m.ownRepetitions()] {
		first := m.firstOf(w)
		if seen[first] {
			continue
		}
		seen[first] = true
		again, found := m.sessionEdits(w)[v]
		adds := again.asked || again.counts && sameStep(again.by, m.sessionEdits(first)[v].by)
		if !found || !adds && m.worksBesideSession() {
			return false
		}
	}
	return len(seen) > 0
}

// addDoubledEdits asks about a number in a session that has taken the step of an execution once too often.
func (c *comparer) addDoubledEdits() {
	most := float64(max(1, c.got.Done+c.got.Open+c.got.Failed))
	for _, v := range c.editsOfExecutions() {
		step, got := c.sessionEdits(c.fresh[0])[v].by, c.sessionEdits(c.got)[v].by
		varies := slices.ContainsFunc(c.fresh, func(w *measured) bool { return !sameStep(step, c.sessionEdits(w)[v].by) })
		if varies || strings.HasSuffix(v.path, evidence.Length) {
			continue
		}
		isID := slices.ContainsFunc(c.got.rows, func(r *row) bool { return r.isNew() && r.id == fmt.Sprint(got) })
		steps := math.Round(got / step)
		if !isID && steps > most && sameStep(got, steps*step) {
			c.result.add(v.difference(Tested, "%s in the client's session moved further than if each request is executed once."))
		}
	}
}

func (v sessionValue) difference(during Kind, format string) Difference {
	return Difference{
		Place: v.Place(), During: during, More: true, Existing: true, Usual: true, Steady: true,
		Sentence: fmt.Sprintf(format, Place{v.Place().Table, v.path}),
	}
}

// workInSession says why nothing can be compared, if executions change a session and do no other work; otherwise "".
func (m *Model) workInSession() string {
	at := slices.IndexFunc(m.fresh, func(w *measured) bool { return len(w.sessions) > 0 })
	if at < 0 || !m.facts.Declared.NoEvidence || m.worksBesideSession() {
		return ""
	}
	mayBeWork := func(a aspect) bool { return m.expires[a.Table] || !m.exempt(a) } // as the row with its key may
	if slices.ContainsFunc(m.changesOfExecutions(), mayBeWork) && len(m.editsOfExecutions()) == 0 {
		return ""
	}
	return m.changesOnlySession(m.fresh[at])
}

func (m *Model) changesOnlySession(w *measured) string {
	s, _ := m.facts.Declared.SessionOf(w.sessions[0])
	return fmt.Sprintf("changes only the client's session; to compare that, write once: [%s]", s.Place().Declaration())
}

// OnlySession says what a request does, if the controls change nothing but a session and the time of a visit, and no
// repetition adds to that session; otherwise "".
func (m *Model) OnlySession() (does string) {
	if !m.usable() || len(m.controls.Differences)+len(m.controls.Uncompared) > 0 {
		return ""
	}
	upkeep := []string{bySession.name, byClock.name, byTimer.name, byNoWork.name, byNotCompared.name}
	var firstVisits []string // a user who has never logged in has no earlier time to replace
	if !slices.ContainsFunc(m.fresh, func(w *measured) bool { return !w.beginsSession() }) {
		firstVisits = m.setAnew(byClock)
	}
	for _, e := range m.controls.Ledger {
		if !slices.Contains(upkeep, e.Rule) && !slices.Contains(firstVisits, e.Place) {
			return ""
		}
	}
	if len(firstVisits) > 0 && m.facts.Declared.NoEvidence {
		return m.changesOnlySession(m.fresh[0])
	}
	return m.workInSession()
}

func (w *measured) beginsSession() bool {
	return slices.ContainsFunc(w.sessions, func(c Change) bool { return c.Old == nil })
}
