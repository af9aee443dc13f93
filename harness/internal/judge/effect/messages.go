package effect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// One of these and the name of a queue or topic make the table of a message at a broker.
const (
	MessagesTo    = "messages to "
	DeadLettersIn = "dead letters in "
)

// Destination is the queue or topic whose messages are at this place; "" for any other place.
func (p Place) Destination() string {
	if queue, is := strings.CutPrefix(p.Table, MessagesTo); is {
		return queue
	}
	return ""
}

// addEarlyMessages finds a message that was out when a fault had undone its work. The retry may do that work, but the
// receivers were told of something that did not exist, and may never have.
//
// A relay that publishes first, and then notes that it has, looks the same. So the rows must be known to be the work.
func (c *comparer) addEarlyMessages(w *Window) {
	if len(w.AtFault) == 0 {
		return
	}
	struck := c.measure(&Window{Kind: AtFault, End: w.End, Changes: w.AtFault}, w.AtFault)
	at := slices.IndexFunc(struck.rows, func(r *row) bool {
		a := rowsOf(r.table, added)
		return a.Destination() != "" && !c.exempt(a) && talliesOf(c.fresh, a).all((*tally).nonzero)
	})
	if at < 0 {
		return
	}
	messages := Place{Table: struck.rows[at].table}
	stored := slices.DeleteFunc(c.effects(), func(a aspect) bool { return !c.stores[a.Table].holdsRows() })
	missing := slices.DeleteFunc(slices.Clone(stored), func(a aspect) bool { return struck.of(a).nonzero() })
	class, work := Effect, slices.IndexFunc(missing, func(a aspect) bool { return c.isMain(a.Place) })
	switch {
	case work >= 0:
	case len(missing) == 0 || len(missing) < len(stored):
		return
	default:
		class, work = Ambiguous, 0
	}
	d := c.newDifference(missing[work], AtFault)
	d.Class, d.More, d.Main, d.Example = class, true, class == Effect, c.changesAt(struck, messages)
	d.Expected, d.Seen = "no message without its work", fmt.Sprintf("a message to %s, and no change in %s", messages.Destination(), d.Place)
	d.Sentence = fmt.Sprintf("A message to %s was published, and the fault left its change in %s undone.", messages.Destination(), d.Place)
	d.HarmlessIf = "it only notes which messages were sent"
	c.result.add(d)
}

// isAnnounced reports whether each fresh control publishes the id that the service gave to its new row in a table. That
// tells others of the row, as an answer does.
func (m *Model) isAnnounced(table string) bool {
	return len(m.fresh) >= leastFresh && !slices.ContainsFunc(m.fresh, func(w *measured) bool {
		told := map[string]bool{}
		for _, r := range w.rows {
			if (Place{Table: r.table}).Destination() != "" {
				for _, text := range delta.Flatten(r.last) {
					told[text] = true
				}
			}
		}
		if len(told) == 0 {
			return true
		}
		return !slices.ContainsFunc(w.newRows(table), func(r *row) bool {
			return r.id != "" && told[r.id] && !w.request.hasMember(r.id) && !strings.Contains(r.id, w.Key)
		})
	})
}
