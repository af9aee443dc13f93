package effect

import (
	"cmp"
	"fmt"
	"slices"
)

// addDeclinedCalls finds a call of the work that has stayed although the operation has ended with a refusal. The client
// takes that for final, and will ask again under another key.
//
// A refusal may make calls of its own. One with other words than the work's may be a notice, and one of another kind may
// take the work back.
func (c *comparer) addDeclinedCalls() {
	if !c.got.Declined || c.got.Failed == 0 {
		return
	}
	formOf := func(call *row) string { return c.names.formOf(Calls, call.table, call.document().values()) }
	for _, a := range c.controls.usual {
		if a.quantity != added || c.tables.stores[a.Table] != Calls || isGET(a.Table) || c.rules.exempt(a) ||
			!c.grounds.groundOf(a).proves() {
			continue
		}
		fresh := talliesOf(c.controls.fresh, a)
		found := c.outside(a, fresh.bounds(c.got.Done, c.got.Open))
		if !fresh.all((*tally).nonzero) || !found.isMore() || slices.Contains(c.baseline.repeated, a.Table) {
			continue
		}
		isOther := func(call *row) bool {
			same := func(usual *row) bool { return formOf(usual) == formOf(call) }
			return call.store == Calls && serviceOf(call.table) == serviceOf(a.Table) && !slices.ContainsFunc(c.controls.fresh, func(w *measured) bool {
				return slices.ContainsFunc(w.newRows(call.table), same)
			})
		}
		if slices.ContainsFunc(c.got.rows, isOther) {
			addLine(&c.result.NotChecked, "whether the other calls of a refused "+c.declared.Words().Request+" take back "+a.Table)
			continue
		}
		d := c.describer.newDifference(a, Refusal, c.got.of(a))
		d.Class, d.More, d.Example = Effect, true, c.got.changesAt(a.Place)
		call, _ := CallNames(a.Table, d.Mail)
		d.Expected, d.Seen = "no call that takes effect, or an answer that lets the client retry", "a refusal, and a "+call
		d.Sentence = fmt.Sprintf("The %s was refused for good, but its %s was carried out.", c.declared.Words().Request,
			cmp.Or(d.Mail, "call "+a.Table))
		if slices.Contains(c.facts.Unconfirmed, a.Place) {
			d.Class = Unproven
		}
		c.result.add(d)
	}
}
