package effect

import (
	"fmt"
	"math"
	"math/big"
	"slices"
)

// serialControls is how many serial controls must agree before they convict.
const serialControls = 2

// CompareRun compares the controls of a run, and its traffic.
func (m *Model) CompareRun() Comparison {
	c, f := comparer{Model: m, result: m.Controls()}, m.facts
	c.result.MayRekey = f.Traffic != nil && m.MayRekey(*f.Traffic)
	switch {
	case !m.usable():
	case f.NoTraffic != "":
		addLine(&c.result.NotChecked, "changes under load in tables that no evidence query reads, because "+f.NoTraffic)
	case f.Traffic == nil:
		if len(c.result.Missing) == 0 {
			addLine(&c.result.Missing, "the changes of the traffic were not recorded, so its effects could not be compared")
		}
	case f.NoSerial != "":
		c.compare(f.Traffic, c.againstFresh)
		c.countExecutions()
	default:
		c.compare(f.Traffic, c.againstSerial)
		c.countExecutions()
	}
	if c.got != nil && f.Declared.NoEvidence && c.got.Open > 0 && !c.got.Mixed {
		all := *f.Traffic
		all.Done, all.Open = all.Done+all.Open, 0
		c.result.AllExecuted = !m.Lacks(all)
	}
	if c.got == nil && f.Traffic != nil {
		c.got = m.measure(f.Traffic, f.Traffic.Changes)
		for p := range c.got.postings { // another check has failed already, or the controls are missing
			c.result.excuse(p.Place, asQuestion)
		}
	}
	if c.got != nil {
		m.book(&c.result, c.got)
	}
	return c.result
}

// Lacks reports whether traffic has so far made fewer rows or writes than its operations should.
func (m *Model) Lacks(w Window) bool {
	return slices.ContainsFunc(m.SoFar(w), func(d Difference) bool {
		return !d.More && (d.Class == Effect || d.Doubt != "" || d.Queue && d.Usual) // the last is a job that has not ended
	})
}

// HasOpenJobs reports whether the requests of traffic have saved the rows of their jobs, and some of these rows are not
// yet marked or removed as usual. Rows may be missing if the open ones explain that: a job can queue the next.
func (m *Model) HasOpenJobs(w Window) bool {
	if open := m.countOpenJobs(w); open > 0 {
		rest := w
		if rest.Operations = w.GivingUp(open); !m.Lacks(rest) {
			return true
		}
	}
	all := m.SoFar(w)
	return slices.ContainsFunc(all, func(d Difference) bool {
		lacksRows := func(e Difference) bool { return e.Table == d.Table && e.Column == "" && !e.More }
		unmarked, unremoved := d.Column != "" && d.Usual && !d.More, d.Column == "" && d.More && m.drained[d.Table]
		return d.Queue && d.Store.holdsRows() && (unmarked || unremoved) && !slices.ContainsFunc(all, lacksRows)
	})
}

// SoFar compares traffic whose work may still be under way.
func (m *Model) SoFar(w Window) []Difference {
	c := comparer{Model: m}
	if m.usable() {
		c.compare(&w, func(a aspect) *mismatch {
			if c.countsWrites(a) {
				return c.outsideWrites(a, w.Done*m.fresh[0].of(a).writes(), math.MaxInt)
			}
			return c.againstFresh(a)
		})
	}
	return c.result.Differences
}

// predicted reports whether the fresh controls explain an aspect of the traffic exactly.
func (c *comparer) predicted(a aspect) bool {
	fresh := talliesOf(c.fresh, a)
	if fresh.constant() || a.quantity == changed && c.isOverwritten(a) {
		return c.againstFresh(a) == nil
	}
	found, tied := c.againstPartner(a, c.fresh)
	return tied && found == nil
}

// againstSerial expects of the traffic what its operations do one after the other. It needs no serial control where the
// fresh controls predict that.
func (c *comparer) againstSerial(a aspect) *mismatch {
	if !c.got.Mixed && (c.predicted(a) || a.quantity == added && c.opensSums(a.Table)) {
		return nil
	}
	if d := c.facts.Declared; !c.got.Mixed && a.Destination() != "" && talliesOf(c.fresh, a).constant() {
		if found := c.againstFresh(a); found != nil && (found.isMore() && a.In(d.MayRepeat) || !found.isMore() && a.In(d.MayLose) && !c.got.Faultless) {
			return found // the target file allows it, so no serial control needs to confirm it
		}
	}
	if c.isNoteOfFailure(a) {
		c.result.excuse(a.Place, byFailureNote)
		return nil
	}
	var found *mismatch
	for _, w := range c.serial {
		if found = c.outside(a, c.serialBounds(a, w)); found == nil {
			return nil
		}
	}
	controls := c.controlsOf(a)
	if len(c.serial) > 0 && !controls.some((*tally).nonzero) && !a.In(c.facts.Declared.Once) {
		return found // it changes only under contention, and another control would not tell what it is
	}
	if len(c.serial) < serialControls {
		c.needSerial(a.Place)
		return nil
	}
	return c.againstBothOrders(a, found)
}

// needSerial asks for another serial control. Without it, the comparison is not complete.
func (c *comparer) needSerial(p Place) {
	c.result.NeedsSerial = true
	if len(c.result.Missing) == 0 {
		addLine(&c.result.Missing, fmt.Sprintf("%s was not compared with the same %s one after the other", p, c.words().Requests))
	}
}

// opensSums reports whether an execution adds a row to a table only if there is none to add its amount to. The number
// of new rows then depends on the requests before it, and the sum is compared in its place.
func (m *Model) opensSums(table string) bool {
	rows := rowsOf(table, added)
	if m.groundOf(rows) == declaredWork || m.toldTables()[table] {
		return false
	}
	return slices.ContainsFunc(slices.Concat(m.fresh, m.serial), func(w *measured) bool {
		addsToOld := func(a aspect) bool {
			t := w.of(a)
			return a.Table == table && a.quantity == amount && t.existing && t.updated() && talliesOf(m.fresh, a).accumulates() && !m.exempt(a)
		}
		return !w.Mixed && len(w.newRows(table)) < max(1, w.Done) && slices.ContainsFunc(m.usual, addsToOld)
	})
}

// againstBothOrders judges an aspect that differs from the serial controls of both orders.
func (c *comparer) againstBothOrders(a aspect, found *mismatch) *mismatch {
	serial := talliesOf(c.serial, a)
	if partner, tied := c.againstPartner(a, append(slices.Clip(c.fresh), c.serial...)); tied {
		return partner
	}
	optional := c.serial[0].optional.of(a)
	// A number that requests to one endpoint raise and lower is set, not added to: the last request decides it.
	isSet := a.quantity == amount && !c.got.Mixed && !talliesOf(c.fresh, a).constant() &&
		serial.some(func(t *tally) bool { return t.ups > 0 && t.downs > 0 && t.ups+t.downs <= c.got.Done })
	switch {
	case a.quantity == changed && c.isOverwritten(a):
		c.leaveOverwritten(a)
		return nil
	case isSet:
	case serial.constant() && !c.dependsOnTime(a) && c.addsUp(a):
		return found
	case a.quantity == added && c.twins(a.Table) != nil:
		if fresh := talliesOf(c.fresh, a); fresh.all((*tally).nonzero) { // the serial controls may have equal rows too
			least := slices.MinFunc(fresh, func(a, b *tally) int { return a.net.Cmp(&b.net) })
			found = c.outside(a, tallies{least}.bounds(c.got.Done, c.got.Open))
		}
		if found.isMore() {
			return found
		}
	case !a.quantity.isSum() || !serial[0].existing || !serial.accumulates():
	case c.isOfExecutions(a) && c.isAtomic(a):
		return nil
	case c.showsWrites[a.Table] && serial.sameWrites():
		c.noteWritesOnly(a)
		return c.outsideWrites(a, serial[0].writes(), serial[0].writes()+optional.writes())
	case !c.isOfExecutions(a):
		c.cannotCompare(a)
		return nil
	}
	between := c.serialBounds(a, c.serial[0])
	for _, w := range c.serial[1:] {
		between = between.union(c.serialBounds(a, w))
	}
	most := max(serial.mostUpdates()+optional.ups+optional.downs, talliesOf(c.fresh, a).mostUpdates()*(c.got.Done+c.optional(a)))
	return c.irregular(a, c.outside(a, between), most)
}

// addsUp reports whether the controls show that an aspect is a sum over the operations: each of them has the same step
// in both orders. An average, a maximum and an id do not.
func (c *comparer) addsUp(a aspect) bool {
	fresh, serial := talliesOf(c.fresh, a), talliesOf(c.serial, a)
	switch {
	case a.quantity != amount, fresh.constant() && fresh[0].nonzero():
		return true
	case !serial.some((*tally).updated):
		return !c.isOfExecutions(a)
	case !c.showsWrites[a.Table]:
		return c.got.Mixed || fresh.accumulates()
	}
	rows := rowsOf(a.Table, added) // the number in a new row may stand for any sum before it
	sameRows := !serial[0].existing || talliesOf(c.fresh, rows).all((*tally).nonzero) || c.got.of(rows).equal(c.serial[0].of(rows))
	return sameRows && serial.all(func(t *tally) bool { return t.steps == serial[0].steps || t.error > 0 })
}

// serialBounds is what a serial control has, with any part of what its optional operations did.
func (c *comparer) serialBounds(a aspect, w *measured) bounds {
	done, optional := w.of(a), w.optional.of(a)
	b := talliesOf(c.fresh, a).bounds(0, c.optional(a)-c.got.Open)
	b.high.Add(b.high, &done.net).Add(b.high, &optional.gained)
	b.low.Add(b.low, &done.net).Add(b.low, new(big.Rat).Sub(&optional.net, &optional.gained))
	b.error += done.error + optional.error
	return b
}

// dependsOnTime reports whether the same request had another effect on another testbed.
func (c *comparer) dependsOnTime(a aspect) bool {
	for _, s := range c.serial {
		for _, w := range s.controls {
			if first := c.firstOf(w); first != nil && !first.of(a).equal(w.of(a)) {
				return true
			}
		}
	}
	return false
}
