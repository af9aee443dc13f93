package effect

import (
	"fmt"
	"slices"
	"time"
)

// addBackground asks about the places at which requests may write what a timer writes.
func (cc *controlCheck) addBackground(c *Comparison) {
	unattributed := func(w *measured) map[Place]bool { return w.unattributed }
	inFresh, inRepetitions := inAll(cc.controls.fresh, unattributed), inAll(cc.controls.repetitions, unattributed)
	for _, a := range aspectsOf(cc.controls.idle...) {
		changes := a.quantity == added || talliesOf(cc.controls.idle, a).some((*tally).exists)
		if !changes || cc.rules.exempt(a) || slices.Contains(cc.baseline.repeated, a.Table) || !cc.timers.isBackground(a) ||
			cc.declared.Shared {
			continue
		}
		if inFresh[a.Place] || inRepetitions[a.Place] && cc.timers.background[write{a.Place, changed}].isRegular() ||
			cc.outpacesTimer(a.Place, cc.controls.fresh) || cc.outpacesTimer(a.Place, cc.controls.repetitions) {
			addLine(&cc.baseline.repeated, a.String())
			c.leaveOpen(cc.describer.notAttributed(a, Idle))
		}
	}
}

// outpacesTimer reports whether each of some controls has writes of a timer, and many more than their time explains.
func (cc *controlCheck) outpacesTimer(p Place, controls []*measured) bool {
	count := func(windows []*measured, r *rule) (least, all int, took time.Duration) {
		for i, w := range windows {
			n := 0
			for posting, writes := range w.postings {
				if posting.Place == p && (r == nil || posting.rule == r) {
					n += writes
				}
			}
			if all, took = all+n, took+cc.durationOf(w.Window); i == 0 || n < least {
				least = n
			}
		}
		return least, all, took
	}
	_, idle, idleFor := count(cc.controls.idle, nil)
	least, seen, took := count(controls, byTimer)
	if least == 0 || len(controls) < leastFresh || idleFor <= 0 || cc.tables.expires[p.Table] || !cc.tables.showsWrites[p.Table] {
		return false
	}
	const leeway = 1.5 // timers drift
	return float64(seen) > leeway*float64(idle)*took.Seconds()/idleFor.Seconds()+1
}

// durationOf is the time from the end of the control before a control to its own.
func (cc *controlCheck) durationOf(w *Window) time.Duration {
	from := cc.facts.Started
	for _, other := range cc.facts.Controls {
		if other.End.Before(w.End) && other.End.After(from) {
			from = other.End
		}
	}
	return w.End.Sub(from)
}

// addLate finds what requests change after the time that the controls have waited. It cannot be compared.
func (cc *controlCheck) addLate(c *Comparison) {
	late := slices.Clone(cc.controls.late)
	for _, w := range cc.controls.idle {
		late = append(late, cc.meter.measure(&Window{Kind: Late, End: w.End, Changes: w.Changes}, w.Changes))
	}
	for _, a := range aspectsOf(late...) {
		at := slices.IndexFunc(late, func(w *measured) bool {
			t := w.of(a)
			return t.nonzero() && !cc.controls.endsAsFreshRows(w, a.Place) &&
				(t.existing || a.quantity == added && !cc.controls.opensSharedRows(w, a.Table))
		})
		if at < 0 || cc.queues.isAwaited(a) || cc.rules.exempt(a) || cc.declared.Shared || cc.tables.stores[a.Table] == Unnamed {
			continue
		}
		addLine(&cc.baseline.repeated, a.String())
		c.add(Difference{
			Place: a.Place, During: Late, Store: cc.tables.stores[a.Table], Example: late[at].changesAt(a.Place),
			Sentence: fmt.Sprintf("%s changed long after the last %s.", a.Place, cc.declared.Words().Answer),
		})
	}
}
