package effect

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/big"
	"slices"
	"strings"
	"sync"
)

// comparer compares one window with the controls. Its further rules are in the files compare_*.go.
type comparer struct {
	*knowledge
	baseline  *baseline
	describer *describer

	got      *measured
	alike    bool // all requests of the window ask for the same as the fresh controls, and come from the same client
	result   Comparison
	uneven   map[string]bool   // tables with another number of new rows than expected
	beside   *beside           // nil until it is needed
	twinRows map[string][]*row // see twins
	partners func() []aspect   // see isPartner
}

// mismatch is how an aspect differs from the controls.
type mismatch struct {
	got, want *big.Rat
	writes    bool // these are numbers of writes
	suspected bool // the controls do not show that the aspect adds up, so this proves nothing

	pending string // the state in which the missing rows have stayed; "" for any other mismatch
}

// compare looks at every aspect that counts. find returns how one differs; nil if it does not.
func (c *comparer) compare(w *Window, find func(aspect) *mismatch) {
	c.got, c.uneven, c.twinRows = c.meter.measure(w, w.Changes), map[string]bool{}, map[string][]*row{}
	c.partners = sync.OnceValue(func() []aspect {
		return slices.DeleteFunc(slices.Clone(c.controls.usual), func(p aspect) bool { return p.quantity != amount || !c.isPartner(p) })
	})
	c.result.Operations = w.Done
	all := sorted(append(aspectsOf(append([]*measured{c.got}, c.controls.serial...)...), c.controls.usual...))
	found := map[aspect]*mismatch{}
	for _, rows := range []bool{true, false} { // the values in new rows mean nothing if their number is wrong
		for _, a := range all {
			if (a.quantity == added) == rows && c.counts(a) {
				c.result.excuse(a.Place, asCompared)
				if found[a] = c.lookAt(a, find); rows && found[a] != nil {
					c.uneven[a.Table] = true
				}
			}
		}
	}
	for _, a := range all {
		if found[a] != nil {
			c.report(a, *found[a])
			c.noteUndone(a, found[a])
		}
	}
	for _, p := range slices.SortedFunc(maps.Keys(c.got.unattributed), func(a, b Place) int { return strings.Compare(a.String(), b.String()) }) {
		a := aspect{Place: p, quantity: amount}
		doubtful := talliesOf(c.controls.fresh, a).all((*tally).updated) || c.timers.background[write{p, changed}].isRegular()
		if doubtful && !c.rules.exempt(a) && !slices.Contains(c.baseline.repeated, a.String()) {
			c.result.leaveOpen(c.describer.notAttributed(a, Tested))
		}
	}
	c.describer.rank(c.result.Differences, w.Read)
}

func (c *comparer) controlsOf(a aspect) tallies {
	return append(talliesOf(c.controls.fresh, a), talliesOf(c.controls.serial, a)...)
}

// counts reports whether an aspect is compared.
func (c *comparer) counts(a aspect) bool {
	if c.rules.exempt(a) || slices.Contains(c.baseline.repeated, a.String()) {
		return false
	}
	fresh, got := talliesOf(c.controls.fresh, a), c.got.of(a)
	all := append(c.controlsOf(a), got)
	existing := all.some(func(t *tally) bool { return t.existing })
	if !existing && (c.uneven[a.Table] || slices.Contains(c.baseline.repeated, a.Table)) {
		return false
	}
	if c.tables.stores[a.Table] == Unnamed { // a window shows only that it was used
		c.result.excuse(a.Place, asCompared)
		return false
	}
	if a.quantity == added && c.isKeyOfCount(a.Table) {
		c.result.excuse(a.Place, asCompared)
		return false
	}
	if c.queues.drained[a.Table] && !(a.quantity.isSum() && fresh.all((*tally).exists) && fresh.accumulates()) {
		c.result.excuse(a.Place, byTransient) // a lock is gone at the answer, and a job is still there
		return a.quantity == inserted && talliesOf(c.controls.fresh, a.as(added)).some((*tally).nonzero)
	}
	if !c.tables.stores[a.Table].holdsRows() && a.quantity != added { // its values are those of the request
		return false
	}
	switch a.quantity {
	case inserted:
		return false
	case moved:
		return fresh.all((*tally).nonzero) && (c.alike || c.got.Open == 0)
	case amount, shift:
		return all.some((*tally).updated) || c.doubledUnseen(a)
	case became:
		return fresh.constant() && !c.isOverwritten(a)
	case holds, filled:
		if a.quantity == holds && (!fresh.constant() || c.queues.exchanged[a.Place]) { // tokens of one second may be equal
			return false
		}
		// What an INSERT has written follows from the request, and in a run each request is different.
		return c.alike || talliesOf(c.controls.fresh, a.as(filled)).some((*tally).updated)
	}
	return true
}

// isKeyOfCount reports whether the keys of a table are counts. A new key is then the first step of its value, which is
// compared in its place.
func (c *comparer) isKeyOfCount(table string) bool {
	value := valueOfKeys(table)
	updated := append(talliesOf(c.controls.agains, value), append(c.controlsOf(value), c.got.of(value))...).some((*tally).updated)
	return c.tables.stores[table].HoldsKeys() && updated && c.dependencies.isStepOfOne(value) &&
		!c.grounds.groundOf(rowsOf(table, added)).proves()
}

// doubledUnseen reports whether a number in a new row is a multiple of the usual one, in a store that hides writes.
func (c *comparer) doubledUnseen(a aspect) bool {
	fresh := talliesOf(c.controls.fresh, a)
	if !c.alike || c.tables.showsWrites[a.Table] || !fresh.constant() || math.Abs(float(&fresh[0].net)) <= 1 {
		return false
	}
	return new(big.Rat).Quo(&c.got.of(a).net, &fresh[0].net).IsInt()
}

// isOverwritten reports whether requests give the same rows new values, so that only the last one shows.
func (c *comparer) isOverwritten(a aspect) bool {
	a = a.as(changed)
	often := talliesOf(c.controls.serial, a).some(func(t *tally) bool { return t.ups > len(t.rows) })
	return c.rules.overwritten[a.Place] || often && !talliesOf(c.controls.fresh, a).all((*tally).nonzero)
}

// optional is the number of operations that may have added to an aspect, or not.
func (c *comparer) optional(a aspect) int {
	if a.quantity.isSum() && c.controlsOf(a).some(func(t *tally) bool { return t.existing }) {
		return c.got.Open
	}
	if a.quantity == became && c.alike && c.declared.NoKeys { // the cart or the code would be used up for nothing
		return c.got.Open
	}
	return c.got.Open + c.got.Failed
}

func (c *comparer) outside(a aspect, b bounds) *mismatch {
	if want := b.miss(c.got.of(a)); want != nil {
		return &mismatch{got: &c.got.of(a).net, want: want}
	}
	return nil
}

func (c *comparer) outsideWrites(a aspect, least, most int) *mismatch {
	got := c.got.of(a).writes()
	if got < least && talliesOf(c.controls.fresh, a).all((*tally).exists) { // a new row may stand for an update, as at midnight
		got = min(least, got+len(c.got.newRows(a.Table)))
	}
	if want := min(max(got, least), most); want != got {
		return &mismatch{got: times(one, got), want: times(one, want), writes: true, suspected: got < want && c.isAtomic(a)}
	}
	return nil
}

// isAtomic reports whether each fresh control commits an aspect together with its new rows, so that it cannot be lost alone.
func (c *comparer) isAtomic(a aspect) bool {
	return !slices.ContainsFunc(c.controls.fresh, func(w *measured) bool {
		for _, writes := range w.transactions() {
			addsRows := slices.ContainsFunc(slices.Collect(maps.Keys(writes)), func(kind write) bool { return kind.quantity == added })
			if writes[write{a.Place, changed}] && !addsRows {
				return true
			}
		}
		return false
	})
}

// againstFresh expects of each operation what a fresh control did.
func (c *comparer) againstFresh(a aspect) *mismatch {
	if found := c.stillPending(a); found != nil {
		return found
	}
	fresh, got, done, optional := talliesOf(c.controls.fresh, a), c.got.of(a), c.got.Done, c.optional(a)
	countable := c.tables.showsWrites[a.Table] && fresh.sameWrites()
	byWrites := func() *mismatch {
		return c.outsideWrites(a, done*fresh[0].writes(), (done+optional)*fresh[0].writes())
	}
	if a.quantity == changed && c.isOverwritten(a) {
		if countable {
			return byWrites()
		}
		c.leaveOverwritten(a)
		return nil
	}
	if fresh.constant() || !a.quantity.isSum() {
		found := c.outside(a, fresh.bounds(done, optional))
		if found != nil && c.mayFollowState(a) {
			found.suspected = true
		}
		return cmp.Or(found, c.doubledKind(a))
	}
	if found, tied := c.againstPartner(a, c.controls.fresh); tied {
		return found
	}
	switch {
	case done == 1 && fresh.some(func(t *tally) bool { return t.equal(got) && t.writes() == got.writes() }):
		return nil
	case !fresh.some((*tally).exists): // a generated number in a new row, and the rows are counted
		if a.In(c.declared.Once) {
			c.cannotCompare(a)
		}
		return nil
	case fresh.accumulates() && countable:
		c.noteWritesOnly(a)
		return byWrites()
	case fresh.accumulates() && !c.isOfExecutions(a):
		c.cannotCompare(a)
		return nil
	}
	return c.irregular(a, c.outside(a, fresh.bounds(done, optional)), fresh.mostUpdates()*(done+optional))
}

// mayFollowState reports whether a value may be the same in all controls only because they began with the same data, as
// the next number of an invoice is. The window must have written another value in its place, as often as they do.
func (c *comparer) mayFollowState(a aspect) bool {
	written := a.as(filled)
	if a.quantity == became {
		written = a.as(changed)
	} else if a.quantity != holds {
		return false
	}
	got, usual := c.got.of(written), c.controls.fresh[0].of(written)
	return c.declared.Rewound && hasDigit(a.value) && got.equal(usual) && got.ups == usual.ups
}

// irregular judges an aspect that equal requests change in different ways. It is right if it lies within what they do,
// if only executions write it, or if it has no more updates than they make. Anything else is a suspicion.
func (c *comparer) irregular(a aspect, found *mismatch, mostUpdates int) *mismatch {
	got := c.got.of(a)
	switch {
	case a.In(c.declared.Once) && a.quantity.isSum():
		c.cannotCompare(a)
		return nil
	case found == nil, c.isOfExecutions(a):
		return nil
	case a.quantity.isSum() && c.tables.showsWrites[a.Table] && got.ups+got.downs <= mostUpdates:
		c.noteWritesOnly(a)
		return nil
	}
	found.suspected = true
	return found
}

// againstPartner compares a sum with a number in new rows to which it is proportional in all controls, as a balance is
// to the amounts of the orders. tied is false if there is no such number.
func (c *comparer) againstPartner(a aspect, controls []*measured) (found *mismatch, tied bool) {
	own := talliesOf(controls, a)
	if !own.all((*tally).nonzero) || own.constant() {
		return nil, false
	}
	for _, p := range c.partners() {
		other := talliesOf(controls, p)
		if !other.all((*tally).nonzero) {
			continue
		}
		ratio := new(big.Rat).Quo(&own[0].net, &other[0].net)
		want := func(w *measured) *big.Rat { return new(big.Rat).Mul(ratio, &w.of(p).net) }
		differs := func(w *measured) bool {
			return !near(&w.of(a).net, want(w), w.of(a).error+own[0].error*math.Abs(float(&w.of(p).net)/float(&other[0].net)))
		}
		if slices.ContainsFunc(controls, differs) {
			continue
		}
		if !differs(c.got) {
			return nil, true
		}
		if c.got.Open+c.got.Failed == 0 { // their rows may stand for nothing
			found, tied = &mismatch{got: &c.got.of(a).net, want: want(c.got)}, true
		}
	}
	return found, tied
}

// isPartner reports whether a number is written once, into rows whose count is known to be right.
func (c *comparer) isPartner(p aspect) bool {
	rows := rowsOf(p.Table, added)
	fresh := talliesOf(c.controls.fresh, rows)
	even := fresh.constant() && fresh[0].nonzero() && fresh.bounds(c.got.Done, c.got.Open).miss(c.got.of(rows)) == nil
	return even && !append(c.controlsOf(p), c.got.of(p)).some((*tally).updated)
}

func (c *comparer) noteWritesOnly(a aspect) {
	addLine(&c.result.NotChecked, fmt.Sprintf(
		"the amounts in %s, which differ between identical %s. Only the number of writes was compared",
		a.Place, c.declared.Words().Requests))
}

// leaveOverwritten accounts for a value that each execution overwrites in one row, where only the last one shows.
func (c *comparer) leaveOverwritten(a aspect) {
	if a.In(c.declared.Once) {
		c.cannotCompare(a)
		return
	}
	c.result.excuse(a.Place, byOverwrite)
}

func (c *comparer) cannotCompare(a aspect) {
	d := c.describer.newDifference(a, Tested, c.got.of(a))
	d.Class, d.More = Unproven, true
	d.Sentence = fmt.Sprintf("Identical %s change %s by different amounts, so a lost or doubled amount cannot be seen there. "+
		"Check it with a query under always.", c.declared.Words().Requests, a.Place)
	c.result.leaveOpen(d)
}
