package effect

import (
	"fmt"
	"slices"
)

// addConnections judges the addresses that the service uses, and the target file does not name. Idemstorm sees that they
// are used, and not what is sent.
func (cc *controlCheck) addConnections(c *Comparison, windows []*measured) {
	for _, a := range aspectsOf(windows...) {
		if cc.tables.stores[a.Table] != Unnamed || a.quantity != added {
			continue
		}
		address := a.Table
		if known := cc.facts.Addresses[address]; known != "" {
			address += " (" + known + ")"
		}
		again, idle := talliesOf(cc.controls.agains, a), talliesOf(slices.Concat(cc.controls.idle, cc.controls.late), a)
		if !again.all((*tally).nonzero) && (idle.some((*tally).nonzero) || !again.some((*tally).nonzero)) {
			addLine(&c.NotChecked, fmt.Sprintf("what the service sends to %s, which the target file does not name", address))
			continue
		}
		d := cc.describer.newDifference(a, Repetition, again...)
		d.More, d.Steady = true, again.all((*tally).nonzero)
		d.Sentence = fmt.Sprintf("A repeated %s uses %s, which the target file does not name.", cc.declared.Words().Request, address)
		c.add(d)
	}
}
