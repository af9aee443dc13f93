package effect

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
)

// Deliveries is a control for an operation that arrives in several ways, such as two events for one payment.
type Deliveries struct {
	Names [2]string `json:"names"` // of the endpoints, in the order of their requests
	First Window    `json:"first"`
	Again Window    `json:"again"` // the first delivery is repeated
	Other Window    `json:"other"`
}

// compareDeliveries finds what a second delivery does again. Together they must have the effect of one.
func (m *Model) compareDeliveries(c *Comparison) {
	changes := false
	for i, d := range m.facts.Deliveries {
		first, again, other := m.deliveries[i][0], m.deliveries[i][1], m.deliveries[i][2]
		for _, a := range aspectsOf(first, other) {
			both := tallies{first.of(a), other.of(a)}
			counts := a.quantity == added || a.quantity.isSum() && both.some((*tally).updated)
			if m.exempt(a) || m.stores[a.Table] == Unnamed || !counts && !both.some(func(t *tally) bool { return t.existing }) {
				continue
			}
			if again.of(a).nonzero() {
				if twice := (tallies{first.of(a), again.of(a)}); counts && twice.constant() {
					m.addRepeatedDelivery(c, a, d.Names[0], twice)
				}
				continue
			}
			changes = changes || both.some((*tally).nonzero)
			if counts && both.accumulates() {
				m.addDeliveredTwice(c, a, d.Names, first, other)
			}
		}
	}
	if !changes && m.facts.Declared.NoEvidence {
		addLine(&c.Missing, "the deliveries change nothing that Idemstorm can compare. Write evidence.executions")
	}
}

// addRepeatedDelivery reports what a delivery does again when it is repeated. Other controls repeat only the main one.
func (m *Model) addRepeatedDelivery(c *Comparison, a aspect, name string, twice tallies) {
	d := m.newDifference(a, Repetition, twice...)
	d.More, d.Steady, d.Usual = true, true, true
	d.Expected, d.Seen = "no change by a repeated "+m.words().Request, a.String()+" changed each time"
	if d.Sum && !d.ByOne || a.In(m.facts.Declared.Once) {
		d.Class = Effect
	}
	d.Sentence = fmt.Sprintf("%s was sent again, and changed %s as it did the first time.", name, a.Place)
	c.add(d)
}

func (m *Model) addDeliveredTwice(c *Comparison, a aspect, names [2]string, first, other *measured) {
	both := tallies{first.of(a), other.of(a)}
	d := m.newDifference(a, Repetition, both...)
	d.More, d.Steady, d.Usual, d.Expected = true, true, true, "no change by a second delivery"
	d.OtherDelivery = true
	onlyHere := false
	if a.quantity == added {
		d.Seen = "added a row to " + a.Table
		switch m.likeness(a.Table, first, other) {
		case unrelated:
			if !a.In(m.facts.Declared.Once) {
				addLine(&c.NotChecked, "the rows of "+a.Table+", each of which records one delivery")
				return
			}
		case identical:
			if !m.expires[a.Table] {
				d.Class = Effect
			}
		case compatible:
			if onlyHere = m.addsOnceInOtherOrder(a, names); onlyHere && !m.expires[a.Table] {
				d.Class = Effect
			}
		}
	} else {
		d.Seen = fmt.Sprintf("changed %s by %s", a.Place, show(&other.of(a).net))
		if both.constant() && !d.ByOne {
			d.Class = Effect
		}
	}
	if a.In(m.facts.Declared.Once) {
		d.Class = Effect
	}
	if d.Class != Effect && slices.Contains(m.facts.Declared.Counted, a.Table) { // the query says which rows count
		return
	}
	d.Example = append(m.changesAt(first, a.Place), m.changesAt(other, a.Place)...)
	d.Sentence = fmt.Sprintf("%s and %s deliver one operation, and each of them %s.", names[0], names[1], d.Seen)
	if onlyHere {
		d.Sentence += fmt.Sprintf(" That happens only if %s comes first: %s does not find its row.", names[0], names[1])
	}
	c.add(d)
}

// addsOnceInOtherOrder reports whether the first of two deliveries adds no row if it comes second. Then the service
// itself takes the two rows for one.
func (m *Model) addsOnceInOtherOrder(rows aspect, names [2]string) bool {
	i := slices.IndexFunc(m.facts.Deliveries, func(d Deliveries) bool { return d.Names == [2]string{names[1], names[0]} })
	return i >= 0 && m.deliveries[i][0].of(rows).nonzero() && !m.deliveries[i][2].of(rows).nonzero()
}

// likeness says how the new rows of two deliveries compare, apart from their own ids and times.
type likeness int

const (
	similar    likeness = iota
	identical           // the same was written twice
	compatible          // both name the operation, and one only lacks values that the other has
	unrelated           // each has an id of its delivery, and they have no value in common
)

func (m *Model) likeness(table string, first, other *measured) likeness {
	one, two := m.contentOfNewRows(table, first), m.contentOfNewRows(table, other)
	namesOperation := func(text string) bool { return strings.Contains(text, first.Key) }
	inBoth := func(text string) bool { return slices.Contains(two, text) }
	switch {
	case slices.Equal(one, two):
		return identical
	case isPartOf(one, two) && slices.ContainsFunc(one, namesOperation), isPartOf(two, one) && slices.ContainsFunc(two, namesOperation):
		return compatible
	case slices.ContainsFunc(one, namesOperation) && slices.ContainsFunc(two, namesOperation) && !slices.ContainsFunc(one, inBoth):
		return unrelated
	}
	return similar
}

func isPartOf(part, whole []string) bool {
	return !slices.ContainsFunc(part, func(text string) bool { return !slices.Contains(whole, text) })
}

func (m *Model) contentOfNewRows(table string, w *measured) (content []string) {
	now := newClock(m.facts.Started, w.End)
	for _, r := range w.rows {
		if r.table == table && r.isNew() {
			content = append(content, r.content(w.Key, now)...)
		}
	}
	slices.Sort(content)
	return content
}

// addSentTwice finds the messages and calls that deliveries of one operation send more often together than in any order
// one after the other. Their rows are compared with the serial orders, which do not show what leaves the service.
func (c *comparer) addSentTwice() {
	if len(c.deliveries) == 0 {
		return
	}
	for _, a := range aspectsOf(c.got) {
		most, got := new(big.Rat), &c.got.of(a).net
		for _, d := range c.deliveries {
			if both := new(big.Rat).Add(&d[0].of(a).net, &d[2].of(a).net); both.Cmp(most) > 0 {
				most = both
			}
		}
		c.result.excuse(a.Place, asCompared)
		eachAttempt := talliesOf(c.agains, a).some((*tally).nonzero) // the controls report that
		if a.quantity != added || c.exempt(a) || eachAttempt || got.Cmp(most) <= 0 {
			continue
		}
		d := c.newDifference(a, Tested, c.got.of(a))
		d.More, d.Usual, d.Expected, d.Seen, d.Example = true, most.Sign() > 0, show(most), show(got), c.changesAt(c.got, a.Place)
		d.Sentence = c.describe(a, mismatch{got: got, want: most}, new(big.Rat).Sub(got, most), c.got.Done)
		if g := c.groundOf(a); g.proves() && d.Usual {
			d.Class = Effect
		} else {
			d.doubt(g)
		}
		c.result.add(d)
	}
}
