package effect

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// A session may hold work all the same, such as a cart. This file finds what keeps such a route from passing. That the
// session is work stays a guess, so it finds no violation.

// sessionEdits reads what the controls change within the sessions, which the meter has set aside.
type sessionEdits struct {
	declared Declared
	controls *controlSet
}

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

// of returns the edits of a window. It leaves out the sessions that begin or end in the window.
func (ed *sessionEdits) of(w *measured) map[sessionValue]edit {
	if w.edits != nil || len(w.sessions) == 0 {
		return w.edits
	}
	w.edits = map[sessionValue]edit{}
	created := map[string]bool{}
	for _, c := range w.sessions {
		created[c.Row] = created[c.Row] || c.Old == nil
		if !created[c.Row] && c.New != nil {
			ed.addEdits(w, c)
		}
	}
	return w.edits
}

func (r sessionRecord) values() values {
	all := delta.Flatten(r.opened())
	maps.Copy(all, r.times)
	return all
}

func (ed *sessionEdits) addEdits(w *measured, c Change) {
	s, _ := ed.declared.SessionOf(c)
	before, after := recordsOf(c)
	old, now := before.values(), after.values()
	all := maps.Clone(old)
	maps.Copy(all, now)
	for at, text := range all {
		was, is := delta.Parse(old[at]), delta.Parse(now[at])
		v := sessionValue{s, at.Column + pattern(at.Inner)}
		isClock := w.now.explains(was, is)
		if old[at] == now[at] || isClock || ed.declared.ignores(Place{c.TableName(), v.path}) {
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
func (ed *sessionEdits) countEdits(windows []*measured, v sessionValue) (n int) {
	for _, w := range windows {
		if _, found := ed.of(w)[v]; found {
			n++
		}
	}
	return n
}

// usualEdits lists the values that each execution edits, and no request without work.
func (ed *sessionEdits) usualEdits() (list []sessionValue) {
	if len(ed.controls.fresh) == 0 {
		return nil
	}
	for v := range ed.of(ed.controls.fresh[0]) {
		if ed.countEdits(ed.controls.fresh, v) == len(ed.controls.fresh) && ed.countEdits(ed.controls.noWork, v) == 0 {
			list = append(list, v)
		}
	}
	slices.SortFunc(list, func(a, b sessionValue) int { return strings.Compare(a.path, b.path) })
	return list
}

// editsOfExecutions are the usual edits that no repetition makes, apart from a deadline.
func (ed *sessionEdits) editsOfExecutions() []sessionValue {
	return slices.DeleteFunc(ed.usualEdits(), func(v sessionValue) bool {
		return ed.countEdits(ed.controls.repetitions, v) > 0 || ed.of(ed.controls.fresh[0])[v].timed
	})
}

func (v sessionValue) difference(during Kind, format string) Difference {
	return Difference{
		Place: v.Place(), During: during, More: true, Existing: true, Usual: true, Steady: true,
		Sentence: fmt.Sprintf(format, Place{v.Place().Table, v.path}),
	}
}
