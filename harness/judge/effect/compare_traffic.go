package effect

import (
	"fmt"
	"math/big"
	"slices"
)

// serialControls is how many serial controls must agree before they convict.
const serialControls = 2

// predicted reports whether the fresh controls explain an aspect of the traffic exactly.
func (c *comparer) predicted(a aspect) bool {
	fresh := talliesOf(c.controls.fresh, a)
	if fresh.constant() || a.quantity == changed && c.isOverwritten(a) {
		return c.againstFresh(a) == nil
	}
	found, tied := c.againstPartner(a, c.controls.fresh)
	return tied && found == nil
}

// againstSerial expects of the traffic what its operations do one after the other. It needs no serial control where the
// fresh controls predict that.
func (c *comparer) againstSerial(a aspect) *mismatch {
	if !c.got.Mixed && (c.predicted(a) || a.quantity == added && c.grounds.opensSums(a.Table)) {
		return nil
	}
	if d := c.declared; !c.got.Mixed && a.Destination() != "" && talliesOf(c.controls.fresh, a).constant() {
		if found := c.againstFresh(a); found != nil && (found.isMore() && a.In(d.MayRepeat) || !found.isMore() && a.In(d.MayLose) && !c.got.Faultless) {
			return found // the target file allows it, so no serial control needs to confirm it
		}
	}
	if c.isNoteOfFailure(a) {
		c.result.excuse(a.Place, byFailureNote)
		return nil
	}
	var found *mismatch
	for _, w := range c.controls.serial {
		if found = c.outside(a, c.serialBounds(a, w)); found == nil {
			return nil
		}
	}
	controls := c.controlsOf(a)
	if len(c.controls.serial) > 0 && !controls.some((*tally).nonzero) && !a.In(c.declared.Once) {
		return found // it changes only under contention, and another control would not tell what it is
	}
	if len(c.controls.serial) < serialControls {
		c.needSerial(a.Place)
		return nil
	}
	return c.againstBothOrders(a, found)
}

// needSerial asks for another serial control. Without it, the comparison is not complete.
func (c *comparer) needSerial(p Place) {
	c.result.NeedsSerial = true
	if len(c.result.Missing) == 0 {
		addLine(&c.result.Missing, fmt.Sprintf("%s was not compared with the same %s one after the other", p,
			c.declared.Words().Requests))
	}
}

// againstBothOrders judges an aspect that differs from the serial controls of both orders.
func (c *comparer) againstBothOrders(a aspect, found *mismatch) *mismatch {
	serial := talliesOf(c.controls.serial, a)
	if partner, tied := c.againstPartner(a, append(slices.Clip(c.controls.fresh), c.controls.serial...)); tied {
		return partner
	}
	optional := c.controls.serial[0].optional.of(a)
	// A number that requests to one endpoint raise and lower is set, not added to: the last request decides it.
	isSet := a.quantity == amount && !c.got.Mixed && !talliesOf(c.controls.fresh, a).constant() &&
		serial.some(func(t *tally) bool { return t.ups > 0 && t.downs > 0 && t.ups+t.downs <= c.got.Done })
	switch {
	case a.quantity == changed && c.isOverwritten(a):
		c.leaveOverwritten(a)
		return nil
	case isSet:
	case serial.constant() && !c.dependsOnTime(a) && c.addsUp(a):
		return found
	case a.quantity == added && c.twins(a.Table) != nil:
		if fresh := talliesOf(c.controls.fresh, a); fresh.all((*tally).nonzero) { // the serial controls may have equal rows too
			least := slices.MinFunc(fresh, func(a, b *tally) int { return a.net.Cmp(&b.net) })
			found = c.outside(a, tallies{least}.bounds(c.got.Done, c.got.Open))
		}
		if found.isMore() {
			return found
		}
	case !a.quantity.isSum() || !serial[0].existing || !serial.accumulates():
	case c.isOfExecutions(a) && c.isAtomic(a):
		return nil
	case c.tables.showsWrites[a.Table] && serial.sameWrites():
		c.noteWritesOnly(a)
		return c.outsideWrites(a, serial[0].writes(), serial[0].writes()+optional.writes())
	case !c.isOfExecutions(a):
		c.cannotCompare(a)
		return nil
	}
	between := c.serialBounds(a, c.controls.serial[0])
	for _, w := range c.controls.serial[1:] {
		between = between.union(c.serialBounds(a, w))
	}
	most := max(serial.mostUpdates()+optional.ups+optional.downs, talliesOf(c.controls.fresh, a).mostUpdates()*(c.got.Done+c.optional(a)))
	return c.irregular(a, c.outside(a, between), most)
}

// addsUp reports whether the controls show that an aspect is a sum over the operations: each of them has the same step
// in both orders. An average, a maximum and an id do not.
func (c *comparer) addsUp(a aspect) bool {
	fresh, serial := talliesOf(c.controls.fresh, a), talliesOf(c.controls.serial, a)
	switch {
	case a.quantity != amount, fresh.constant() && fresh[0].nonzero():
		return true
	case !serial.some((*tally).updated):
		return !c.isOfExecutions(a)
	case !c.tables.showsWrites[a.Table]:
		return c.got.Mixed || fresh.accumulates()
	}
	rows := rowsOf(a.Table, added) // the number in a new row may stand for any sum before it
	sameRows := !serial[0].existing || talliesOf(c.controls.fresh, rows).all((*tally).nonzero) ||
		c.got.of(rows).equal(c.controls.serial[0].of(rows))
	return sameRows && serial.all(func(t *tally) bool { return t.steps == serial[0].steps || t.error > 0 })
}

// serialBounds is what a serial control has, with any part of what its optional operations did.
func (c *comparer) serialBounds(a aspect, w *measured) bounds {
	done, optional := w.of(a), w.optional.of(a)
	b := talliesOf(c.controls.fresh, a).bounds(0, c.optional(a)-c.got.Open)
	b.high.Add(b.high, &done.net).Add(b.high, &optional.gained)
	b.low.Add(b.low, &done.net).Add(b.low, new(big.Rat).Sub(&optional.net, &optional.gained))
	b.error += done.error + optional.error
	return b
}

// dependsOnTime reports whether the same request had another effect on another testbed.
func (c *comparer) dependsOnTime(a aspect) bool {
	for _, s := range c.controls.serial {
		for _, w := range s.controls {
			if first := c.controls.firstOf(w); first != nil && !first.of(a).equal(w.of(a)) {
				return true
			}
		}
	}
	return false
}
