package effect

import (
	"fmt"
	"math/big"
	"slices"
)

// addEarlyMessages finds a message that was out when a fault had undone its work. The retry may do that work, but the
// receivers were told of something that did not exist, and may never have.
//
// A relay that publishes first, and then notes that it has, looks the same. So the rows must be known to be the work.
func (c *comparer) addEarlyMessages(w *Window) {
	if len(w.AtFault) == 0 {
		return
	}
	struck := c.meter.measure(&Window{Kind: AtFault, End: w.End, Changes: w.AtFault}, w.AtFault)
	at := slices.IndexFunc(struck.rows, func(r *row) bool {
		a := rowsOf(r.table, added)
		return a.Destination() != "" && !c.rules.exempt(a) && talliesOf(c.controls.fresh, a).all((*tally).nonzero)
	})
	if at < 0 {
		return
	}
	messages := Place{Table: struck.rows[at].table}
	stored := slices.DeleteFunc(c.work.effects(), func(a aspect) bool { return !c.tables.stores[a.Table].holdsRows() })
	missing := slices.DeleteFunc(slices.Clone(stored), func(a aspect) bool { return struck.of(a).nonzero() })
	class, work := Effect, slices.IndexFunc(missing, func(a aspect) bool { return c.work.isMain(a.Place) })
	switch {
	case work >= 0:
	case len(missing) == 0 || len(missing) < len(stored):
		return
	default:
		class, work = Ambiguous, 0
	}
	d := c.describer.newDifference(missing[work], AtFault)
	d.Class, d.More, d.Main, d.Example = class, true, class == Effect, struck.changesAt(messages)
	d.Expected, d.Seen = "no message without its work", fmt.Sprintf("a message to %s, and no change in %s", messages.Destination(), d.Place)
	d.Sentence = fmt.Sprintf("A message to %s was published, and the fault left its change in %s undone.", messages.Destination(), d.Place)
	d.HarmlessIf = "it only notes which messages were sent"
	c.result.add(d)
}

// addSentTwice finds the messages and calls that deliveries of one operation send more often together than in any order
// one after the other. Their rows are compared with the serial orders, which do not show what leaves the service.
func (c *comparer) addSentTwice() {
	if len(c.controls.deliveries) == 0 {
		return
	}
	for _, a := range aspectsOf(c.got) {
		most, got := new(big.Rat), &c.got.of(a).net
		for _, d := range c.controls.deliveries {
			if both := new(big.Rat).Add(&d[0].of(a).net, &d[2].of(a).net); both.Cmp(most) > 0 {
				most = both
			}
		}
		c.result.excuse(a.Place, asCompared)
		eachAttempt := talliesOf(c.controls.agains, a).some((*tally).nonzero) // the controls report that
		if a.quantity != added || c.rules.exempt(a) || eachAttempt || got.Cmp(most) <= 0 {
			continue
		}
		d := c.describer.newDifference(a, Tested, c.got.of(a))
		d.More, d.Usual, d.Expected, d.Seen, d.Example = true, most.Sign() > 0, show(most), show(got), c.got.changesAt(a.Place)
		d.Sentence = c.describer.describe(a, mismatch{got: got, want: most}, c.got.Done, c.alike)
		if g := c.grounds.groundOf(a); g.proves() && d.Usual {
			d.Class = Effect
		} else {
			d.doubt(g)
		}
		c.result.add(d)
	}
}
