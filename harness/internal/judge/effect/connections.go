package effect

import (
	"fmt"
	"slices"
)

// addConnections judges the addresses that the service uses, and the target file does not name. Idemstorm sees that they
// are used, and not what is sent.
func (m *Model) addConnections(c *Comparison, windows []*measured) {
	for _, a := range aspectsOf(windows...) {
		if m.stores[a.Table] != Unnamed || a.quantity != added {
			continue
		}
		address := a.Table
		if known := m.facts.Addresses[address]; known != "" {
			address += " (" + known + ")"
		}
		again, idle := talliesOf(m.agains, a), talliesOf(slices.Concat(m.idle, m.late), a)
		if !again.all((*tally).nonzero) && (idle.some((*tally).nonzero) || !again.some((*tally).nonzero)) {
			addLine(&c.NotChecked, fmt.Sprintf("what the service sends to %s, which the target file does not name", address))
			continue
		}
		d := m.newDifference(a, Repetition, again...)
		d.More, d.Steady = true, again.all((*tally).nonzero)
		d.Sentence = fmt.Sprintf("A repeated %s uses %s, which the target file does not name.", m.words().Request, address)
		c.add(d)
	}
}
