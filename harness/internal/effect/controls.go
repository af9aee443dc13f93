package effect

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/evidence"
)

// Controls is what the controls show by themselves: what repeated and refused requests change.
func (m *Model) Controls() Comparison {
	c := m.controls
	c.Differences = slices.Clone(c.Differences)
	return c
}

// NeedsCare reports whether the controls accuse the service, or show what a late write or a job could have caused.
func (m *Model) NeedsCare() bool {
	uneven := func(a aspect) bool {
		fresh := talliesOf(m.fresh, a)
		return !m.exempt(a) && a.quantity == added && !fresh.constant()
	}
	rested := slices.ContainsFunc(m.facts.Controls, func(w Window) bool { return w.Kind == Late })
	unsure := func(d Difference) bool {
		return d.Class == Effect || !d.Steady || len(m.repetitions) < 2 && !rested
	}
	return slices.ContainsFunc(m.controls.Differences, unsure) || slices.ContainsFunc(m.usual, uneven)
}

func (m *Model) usable() bool { return len(m.fresh) >= leastFresh && len(m.repetitions) > 0 }

func (m *Model) compareControls() Comparison {
	f := m.facts
	c := Comparison{Declared: f.Declared, Missing: f.Missing, NotChecked: f.NotChecked}
	if n := len(f.Doubled); n > 0 {
		c.add(Difference{
			Class: Effect, During: Fresh, More: true, Expected: "1 execution", Seen: fmt.Sprintf("%d executions", n),
			Sentence: fmt.Sprintf("A request was sent once, and executed %d times: rows %s.", n, strings.Join(f.Doubled, ", ")),
		})
	}
	switch {
	case f.NoCapture != "":
		addLine(&c.NotChecked, "changes that the evidence does not show, because "+f.NoCapture)
		return c
	case len(f.Deliveries) > 0:
		m.compareDeliveries(&c)
		return c
	case !m.usable():
		if len(c.Missing) == 0 {
			addLine(&c.Missing, "the changes of single requests were not recorded, so no effect could be compared")
		}
		return c
	}
	for _, a := range aspectsOf(m.repetitions...) {
		if d, found := m.repeatedChange(&c, a); found && (d.Steady || !f.Declared.Shared) {
			c.add(d)
			addLine(&m.repeated, a.String())
		}
	}
	for _, a := range aspectsOf(m.refusals...) {
		if d, found := m.refusedChange(a); found && (d.Steady || !f.Declared.Shared) {
			c.add(d)
		}
	}
	m.addBackground(&c)
	m.addLate(&c)
	if m.expiring {
		addLine(&c.NotChecked, "the values of Redis keys that expire. If one holds an effect, name it under once")
	}
	if f.Declared.NoEvidence && len(c.Differences) == 0 && !m.hasEffect() {
		why := "a request changes nothing that Idemstorm can compare. Say under evidence where its executions can be counted"
		for _, table := range slices.Sorted(maps.Keys(m.answerStores)) {
			why += fmt.Sprintf(". If the row in %s is more than a stored answer, write once: [%[1]s]", table)
		}
		addLine(&c.Missing, why)
	}
	return c
}

// hasEffect reports whether a fresh request does something that a repetition does not.
func (m *Model) hasEffect() bool {
	return slices.ContainsFunc(m.usual, func(a aspect) bool {
		fresh := talliesOf(m.fresh, a)
		counts := a.quantity == added || fresh[0].existing
		again := talliesOf(m.repetitions, a).some((*tally).nonzero)
		return counts && !again && !m.exempt(a) && !m.keepsAnswers(a.Table) && fresh.all((*tally).nonzero)
	})
}

// firstOf finds the fresh control of the request that a window repeats; nil if there is none.
func (m *Model) firstOf(repetition *measured) *measured {
	if i := slices.IndexFunc(m.fresh, func(w *measured) bool { return w.Key == repetition.Key }); i >= 0 {
		return m.fresh[i]
	}
	return nil
}

// ownRepetitions is the number of repetitions that have a fresh control. They come first.
func (m *Model) ownRepetitions() (n int) {
	for n < len(m.repetitions) && m.firstOf(m.repetitions[n]) != nil {
		n++
	}
	return n
}

// repeatedChange classifies an aspect that repetitions have.
func (m *Model) repeatedChange(c *Comparison, a aspect) (d Difference, found bool) {
	again := talliesOf(m.repetitions, a)
	at := slices.IndexFunc(again, (*tally).nonzero)
	if at < 0 || m.exempt(a) || (Place{Table: a.Table}).In(m.repeated) && !again[at].existing {
		return d, false
	}
	d = m.newDifference(a, Repetition, again...)
	elsewhere := m.firstOf(m.repetitions[at]) == nil // at an endpoint that only the serial controls know
	if elsewhere {
		d.Usual = talliesOf(m.serial, a).all((*tally).nonzero)
	}
	d.More, d.Steady, d.Queue = true, elsewhere || again[:m.ownRepetitions()].accumulates(), m.drained[a.Table]
	d.Expected, d.Seen = "no change by a repeated request", a.String()+" changed each time"
	r := evidence.Repeated{Table: a.Table, Column: a.Column}
	switch a.quantity {
	case amount, moved, shift:
		if !again[at].updated() || !again[at].existing {
			return d, false
		}
		turns := func(t *tally) bool { return t.net.Sign() == -again[at].net.Sign() }
		if again[:m.ownRepetitions()].some(turns) && !a.In(m.facts.Declared.Once) { // it is set, as a duration is
			addLine(&m.repeated, a.String())
			addLine(&c.NotChecked, varies(a.Place))
			return d, false
		}
		if r.Days = a.quantity == shift; a.quantity != moved {
			r.By = float(&again[at].net)
		}
		if (m.repeatsExecution(a) || elsewhere && d.Usual && !again[at].timelike) && !d.ByOne {
			d.Class, d.Steady = Effect, true
		} else if first := m.firstOf(m.repetitions[at]); first != nil {
			r.First = float(&first.of(a).net)
		}
	case added:
		r.Added, d.Amounts = true, m.repeatedColumns(a.Table)
		if d.Steady && d.Usual && !m.hasEffect() && m.answersWithNewRow(a.Table) {
			d.Class = Effect
		}
	case removed:
		r.Taken = "deleted"
	case changed:
		if m.rewritesOwnRow(a) {
			addLine(&m.repeated, a.String())
			return d, false
		}
		r.Taken = "changed"
	default:
		return d, false
	}
	if a.In(m.facts.Declared.Once) {
		d.Class = Effect
	}
	switch {
	case d.Class == Effect:
		d.Sentence = fmt.Sprintf("A single request was sent again, and executed again: %s.", r)
	case d.Usual:
		d.Sentence = fmt.Sprintf("A repeated request left %s.", r)
	default:
		d.Sentence = fmt.Sprintf("A repeated request changed %s, which a first request does not.", a.Place)
	}
	return d, true
}

// repeatsExecution reports whether the first repetition of each request has changed an aspect as the request did.
func (m *Model) repeatsExecution(a aspect) bool {
	seen := map[string]bool{}
	for _, w := range m.repetitions {
		first := m.firstOf(w)
		if first == nil || seen[w.Key] {
			continue
		}
		seen[w.Key] = true
		pair := tallies{first.of(a), w.of(a)}
		if !pair.accumulates() || a.quantity != shift && !pair.constant() { // months differ in length
			return false
		}
	}
	return len(seen) > 0
}

func (m *Model) repeatedColumns(table string) (columns []string) {
	for _, a := range m.usual {
		if a.Table == table && a.quantity == amount && m.repeatsExecution(a) {
			columns = append(columns, a.Column)
		}
	}
	return columns
}

// answersWithNewRow reports whether the answer to each repetition has the id of the row that it added to a table.
func (m *Model) answersWithNewRow(table string) bool {
	return inAll(m.repetitions, func(w *measured) map[string]bool {
		told, out := slices.Collect(maps.Values(flatten([]byte(w.Answer)))), map[string]bool{}
		for _, r := range w.rows {
			if r.isNew() && r.id != "" && slices.Contains(told, r.id) {
				out[r.table] = true
			}
		}
		return out
	})[table]
}

// rewritesOwnRow reports whether repetitions only put generated values into rows that their request has written, such
// as the id of the latest attempt.
func (m *Model) rewritesOwnRow(a aspect) bool {
	if slices.ContainsFunc(m.usual, func(u aspect) bool { return u.Place == a.Place && u.value != "" }) {
		return false
	}
	for _, w := range m.repetitions {
		first := m.firstOf(w)
		for _, id := range w.of(a).rows {
			if first != nil && !slices.ContainsFunc(first.rows, func(r *row) bool { return r.table == a.Table && r.id == id }) {
				return false
			}
		}
	}
	return true
}

// refusedChange classifies an aspect that refused requests have. New rows do not count: a refusal may be saved.
func (m *Model) refusedChange(a aspect) (d Difference, found bool) {
	refused := talliesOf(m.refusals, a)
	if len(refused) < 2 || !refused.accumulates() || !refused[0].existing {
		return d, false
	}
	if m.exempt(a) || a.In(m.repeated) || refused.shareRows() || a.quantity == became {
		return d, false
	}
	d = m.newDifference(a, Refusal, refused...)
	d.More, d.Steady, d.Expected = true, refused.constant(), "no change by a refused request"
	if d.Seen = "changed another row of " + a.String(); d.Sum {
		d.Seen = fmt.Sprintf("changed %s by %s", a.Place, show(&refused[0].net))
	}
	if a.In(m.facts.Declared.Once) || d.Sum && !d.ByOne && (d.Steady || d.Usual) {
		d.Class = Effect
	}
	d.Sentence = fmt.Sprintf("Requests were refused, and each of them still %s.", d.Seen)
	return d, true
}

// SharedKeylessAnswer is the answer to a second request without a key, if it changed nothing although the first did.
func (m *Model) SharedKeylessAnswer() string {
	if len(m.keyless) < 2 || m.Quiet(*m.keyless[0].Window) || !m.Quiet(*m.keyless[1].Window) {
		return ""
	}
	return fmt.Sprintf("with success, %.160s", strings.Join(strings.Fields(m.keyless[1].Answer), " "))
}
