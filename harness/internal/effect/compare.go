package effect

import (
	"fmt"
	"math"
	"math/big"
	"slices"
)

// comparer compares one window with the controls.
type comparer struct {
	*Model
	got    *measured
	alike  bool // all requests of the window ask for the same as the fresh controls, and come from the same client
	result Comparison
	uneven map[string]bool // tables with another number of new rows than expected
	beside map[Place]bool  // see besideExecutions; nil until it is needed
}

// mismatch is how an aspect differs from the controls.
type mismatch struct {
	got, want *big.Rat
	writes    bool // these are numbers of writes
}

// Compare compares a schedule or a crash point with the fresh controls. It leaves out what Controls has found.
func (m *Model) Compare(w Window) Comparison {
	c := comparer{Model: m, alike: true, result: Comparison{Declared: m.facts.Declared}}
	if w, _ = m.Decide(w); m.usable() {
		c.compare(&w, c.againstFresh)
	}
	return c.result
}

// compare looks at every aspect that counts. find returns how one differs; nil if it does not.
func (c *comparer) compare(w *Window, find func(aspect) *mismatch) {
	c.got, c.uneven = c.measure(w, w.Changes), map[string]bool{}
	c.result.Operations = w.Done
	all := sorted(append(aspectsOf(append([]*measured{c.got}, c.serial...)...), c.usual...))
	found := map[aspect]*mismatch{}
	for _, rows := range []bool{true, false} { // the values in new rows mean nothing if their number is wrong
		for _, a := range all {
			if (a.quantity == added) == rows && c.counts(a) {
				if found[a] = find(a); rows && found[a] != nil {
					c.uneven[a.Table] = true
				}
			}
		}
	}
	for _, a := range all {
		if found[a] != nil {
			c.report(a, *found[a])
		}
		if c.got.unattributed[a.Place] && a.quantity.isSum() && c.counts(a) && talliesOf(c.fresh, a).all((*tally).updated) {
			addLine(&c.result.Missing, notAttributed(a.Place))
		}
	}
}

func (c *comparer) controlsOf(a aspect) tallies {
	return append(talliesOf(c.fresh, a), talliesOf(c.serial, a)...)
}

// counts reports whether an aspect is compared.
func (c *comparer) counts(a aspect) bool {
	if c.exempt(a) || slices.Contains(c.repeated, a.String()) {
		return false
	}
	fresh, got := talliesOf(c.fresh, a), c.got.of(a)
	all := append(c.controlsOf(a), got)
	existing := all.some(func(t *tally) bool { return t.existing })
	if !existing && (c.uneven[a.Table] || slices.Contains(c.repeated, a.Table)) {
		return false
	}
	if c.drained[a.Table] { // a lock is gone at the answer, and a job is still there
		return a.quantity == inserted && talliesOf(c.fresh, a.as(added)).some((*tally).nonzero)
	}
	switch a.quantity {
	case inserted:
		return false
	case moved:
		return fresh.all((*tally).nonzero) && (c.alike || c.got.Open == 0)
	case amount, shift:
		if all.some(func(t *tally) bool { return t.timelike }) && !c.advanced[a.Place] { // a deadline was renewed
			return false
		}
		return all.some((*tally).updated) || c.doubledUnseen(a)
	case became:
		return fresh.constant() && !c.isOverwritten(a)
	case holds, filled:
		if a.quantity == holds && !fresh.constant() {
			return false
		}
		// What an INSERT has written follows from the request, and in a run each request is different.
		return c.alike || talliesOf(c.fresh, a.as(filled)).some((*tally).updated)
	}
	return true
}

// doubledUnseen reports whether a number in a new row is a multiple of the usual one, in a store that hides writes.
func (c *comparer) doubledUnseen(a aspect) bool {
	fresh := talliesOf(c.fresh, a)
	if !c.alike || c.showsWrites[a.Table] || !fresh.constant() || math.Abs(float(&fresh[0].net)) <= 1 {
		return false
	}
	return new(big.Rat).Quo(&c.got.of(a).net, &fresh[0].net).IsInt()
}

// isOverwritten reports whether requests give the same rows new values, so that only the last one shows.
func (c *comparer) isOverwritten(a aspect) bool {
	a = a.as(changed)
	often := talliesOf(c.serial, a).some(func(t *tally) bool { return t.ups > len(t.rows) })
	return c.overwritten[a.Place] || often && !talliesOf(c.fresh, a).all((*tally).nonzero)
}

// optional is the number of operations that may have added to an aspect, or not.
func (c *comparer) optional(a aspect) int {
	if a.quantity.isSum() && c.controlsOf(a).some(func(t *tally) bool { return t.existing }) {
		return c.got.Open
	}
	if a.quantity == became && c.alike && c.facts.Declared.NoKeys { // the cart or the code would be used up for nothing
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
	if want := min(max(got, least), most); want != got {
		return &mismatch{times(one, got), times(one, want), true}
	}
	return nil
}

// againstFresh expects of each operation what a fresh control did.
func (c *comparer) againstFresh(a aspect) *mismatch {
	fresh, got, done, optional := talliesOf(c.fresh, a), c.got.of(a), c.got.Done, c.optional(a)
	countable := c.showsWrites[a.Table] && fresh.sameWrites()
	byWrites := func() *mismatch {
		return c.outsideWrites(a, done*fresh[0].writes(), (done+optional)*fresh[0].writes())
	}
	if a.quantity == changed && c.isOverwritten(a) {
		if countable {
			return byWrites()
		}
		c.leaveOut(a)
		return nil
	}
	if fresh.constant() || !a.quantity.isSum() {
		return c.outside(a, fresh.bounds(done, optional))
	}
	if found, tied := c.againstPartner(a, c.fresh); tied {
		return found
	}
	switch {
	case done == 1 && fresh.some(func(t *tally) bool { return t.equal(got) && t.writes() == got.writes() }):
		return nil
	case !fresh[0].existing: // a generated number in a new row
	case fresh.accumulates() && countable:
		c.noteWritesOnly(a)
		return byWrites()
	case fresh.accumulates():
		c.cannotCompare(a)
		return nil
	}
	c.leaveOut(a)
	return nil
}

// againstPartner compares a sum with a number in new rows to which it is proportional in all controls, as a balance is
// to the amounts of the orders. tied is false if there is no such number.
func (c *comparer) againstPartner(a aspect, controls []*measured) (found *mismatch, tied bool) {
	own := talliesOf(controls, a)
	if !own.all((*tally).nonzero) || own.constant() {
		return nil, false
	}
	for _, p := range c.usual {
		other := talliesOf(controls, p)
		if p.quantity != amount || !c.isPartner(p) || !other.all((*tally).nonzero) {
			continue
		}
		ratio := new(big.Rat).Quo(&own[0].net, &other[0].net)
		want := func(w *measured) *big.Rat { return new(big.Rat).Mul(ratio, &w.of(p).net) }
		differs := func(w *measured) bool {
			return !near(&w.of(a).net, want(w), w.of(a).error+own[0].error*math.Abs(float(&w.of(p).net)))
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
	fresh := talliesOf(c.fresh, rows)
	even := fresh.constant() && fresh[0].nonzero() && fresh.bounds(c.got.Done, c.got.Open).miss(c.got.of(rows)) == nil
	return even && !append(c.controlsOf(p), c.got.of(p)).some((*tally).updated)
}

func (c *comparer) noteWritesOnly(a aspect) {
	addLine(&c.result.NotChecked, fmt.Sprintf(
		"the amounts in %s, which differ between identical requests. Only the number of writes was compared", a.Place))
}

func (c *comparer) leaveOut(a aspect) {
	if a.In(c.facts.Declared.Once) {
		c.cannotCompare(a)
		return
	}
	addLine(&c.result.NotChecked, varies(a.Place))
}

func varies(p Place) string {
	return p.String() + ", which identical requests change in different ways"
}

func (c *comparer) cannotCompare(a aspect) {
	addLine(&c.result.Missing, fmt.Sprintf("identical requests change %s by different amounts, so a lost or doubled "+
		"amount cannot be seen there. Check it with a query under always, and write not_compared: [%[1]s]", a.Place))
}
