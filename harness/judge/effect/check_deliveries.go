package effect

import (
	"fmt"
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
func (cc *controlCheck) compareDeliveries(c *Comparison) {
	changes := false
	for i, d := range cc.facts.Deliveries {
		first, again, other := cc.controls.deliveries[i][0], cc.controls.deliveries[i][1], cc.controls.deliveries[i][2]
		for _, a := range aspectsOf(first, other) {
			both := tallies{first.of(a), other.of(a)}
			counts := a.quantity == added || a.quantity.isSum() && both.some((*tally).updated)
			if cc.rules.exempt(a) || cc.tables.stores[a.Table] == Unnamed ||
				!counts && !both.some(func(t *tally) bool { return t.existing }) {
				continue
			}
			if again.of(a).nonzero() {
				if twice := (tallies{first.of(a), again.of(a)}); counts && twice.constant() {
					cc.addRepeatedDelivery(c, a, d.Names[0], twice)
				}
				continue
			}
			changes = changes || both.some((*tally).nonzero)
			if counts && both.accumulates() {
				cc.addDeliveredTwice(c, a, d.Names, first, other)
			}
		}
	}
	if !changes && cc.declared.NoEvidence {
		addLine(&c.Missing, "the deliveries change nothing that Idemstorm can compare. Write evidence.executions")
	}
}

// addRepeatedDelivery reports what a delivery does again when it is repeated. Other controls repeat only the main one.
func (cc *controlCheck) addRepeatedDelivery(c *Comparison, a aspect, name string, twice tallies) {
	d := cc.describer.newDifference(a, Repetition, twice...)
	d.More, d.Steady, d.Usual = true, true, true
	d.Expected, d.Seen = "no change by a repeated "+cc.declared.Words().Request, a.String()+" changed each time"
	if d.Sum && !d.ByOne || a.In(cc.declared.Once) {
		d.Class = Effect
	}
	d.Sentence = fmt.Sprintf("%s was sent again, and changed %s as it did the first time.", name, a.Place)
	c.add(d)
}

func (cc *controlCheck) addDeliveredTwice(c *Comparison, a aspect, names [2]string, first, other *measured) {
	both := tallies{first.of(a), other.of(a)}
	d := cc.describer.newDifference(a, Repetition, both...)
	d.More, d.Steady, d.Usual, d.Expected = true, true, true, "no change by a second delivery"
	d.OtherDelivery = true
	onlyHere := false
	if a.quantity == added {
		d.Seen = "added a row to " + a.Table
		switch likenessOf(a.Table, first, other) {
		case unrelated:
			if !a.In(cc.declared.Once) {
				addLine(&c.NotChecked, "the rows of "+a.Table+", each of which records one delivery")
				return
			}
		case identical:
			if !cc.tables.expires[a.Table] {
				d.Class = Effect
			}
		case compatible:
			if onlyHere = cc.addsOnceInOtherOrder(a, names); onlyHere && !cc.tables.expires[a.Table] {
				d.Class = Effect
			}
		}
	} else {
		d.Seen = fmt.Sprintf("changed %s by %s", a.Place, show(&other.of(a).net))
		if both.constant() && !d.ByOne {
			d.Class = Effect
		}
	}
	if a.In(cc.declared.Once) {
		d.Class = Effect
	}
	if d.Class != Effect && slices.Contains(cc.declared.Counted, a.Table) { // the query says which rows count
		return
	}
	d.Example = append(first.changesAt(a.Place), other.changesAt(a.Place)...)
	d.Sentence = fmt.Sprintf("%s and %s deliver one operation, and each of them %s.", names[0], names[1], d.Seen)
	if onlyHere {
		d.Sentence += fmt.Sprintf(" That happens only if %s comes first: %s does not find its row.", names[0], names[1])
	}
	c.add(d)
}

// addsOnceInOtherOrder reports whether the first of two deliveries adds no row if it comes second. Then the service
// itself takes the two rows for one.
func (cc *controlCheck) addsOnceInOtherOrder(rows aspect, names [2]string) bool {
	i := slices.IndexFunc(cc.facts.Deliveries, func(d Deliveries) bool { return d.Names == [2]string{names[1], names[0]} })
	return i >= 0 && cc.controls.deliveries[i][0].of(rows).nonzero() && !cc.controls.deliveries[i][2].of(rows).nonzero()
}

// likeness says how the new rows of two deliveries compare, apart from their own ids and times.
type likeness int

const (
	similar    likeness = iota
	identical           // the same was written twice
	compatible          // both name the operation, and one only lacks values that the other has
	unrelated           // each has an id of its delivery, and they have no value in common
)

func likenessOf(table string, first, other *measured) likeness {
	one, two := first.contentOfNewRows(table), other.contentOfNewRows(table)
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

func (w *measured) contentOfNewRows(table string) (content []string) {
	now := w.now
	for _, r := range w.rows {
		if r.table == table && r.isNew() {
			content = append(content, r.content(w.Key, now)...)
		}
	}
	slices.Sort(content)
	return content
}
