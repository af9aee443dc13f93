package effect

import (
	"bytes"
	"maps"
	"slices"
)

// timers recognises what the service writes by itself, such as a heartbeat or the work of a cron job.
type timers struct {
	names *naming

	background map[write]habit // what the idle controls show
	ticks      []tick          // what the windows of Facts.Ticks show
}

func learnTimers(f Facts, names *naming) *timers {
	tm := &timers{names: names, background: map[write]habit{}}
	tm.learnBackground(f)
	return tm
}

// habit is how the idle service writes at one place.
type habit struct {
	forms   map[string]bool
	amounts map[string]int
}

// isRegular reports whether the amounts are known to be always the same.
func (h habit) isRegular() bool {
	return len(h.amounts) == 1 && slices.Collect(maps.Values(h.amounts))[0] > 1
}

// learnBackground notes what the service writes while it gets no request. A transaction that updates a row of a request
// is late work of that request, and no write of its kind counts as background. Nor does a usual call beside it.
func (tm *timers) learnBackground(f Facts) {
	created, late := map[[2]string]bool{}, map[write]bool{}
	for _, w := range f.Controls {
		if w.Kind != Idle && w.Kind != Late {
			for _, c := range w.Changes {
				// A serial control lasts so long that timers add rows too.
				if c.Old == nil && c.Row != "" && (w.Kind != Serial || tm.names.isInEachFresh(f.Controls, c, isNew)) {
					created[[2]string{c.Table, c.Row}] = true
				}
			}
			continue
		}
		ofRequest := map[string]bool{}
		for i, c := range w.Changes {
			if c.Old != nil && c.New != nil && created[[2]string{c.Table, c.Row}] && tm.names.isInEachFresh(f.Controls, c, isAny) {
				ofRequest[transactionOf(w.Changes, i)] = true
			}
		}
		for i, c := range w.Changes {
			isLate := ofRequest[transactionOf(w.Changes, i)] ||
				len(ofRequest) > 0 && c.Leaves() && tm.names.isInEachFresh(f.Controls, c, isAny)
			for _, kind := range tm.names.writesOf(c, newClock(f.Started, w.End)) {
				if late[kind.write] = late[kind.write] || isLate; w.Kind == Late || c.Store == Unnamed {
					continue
				}
				if tm.background[kind.write].forms == nil {
					tm.background[kind.write] = habit{map[string]bool{}, map[string]int{}}
				}
				tm.background[kind.write].forms[kind.form] = true
				tm.background[kind.write].amounts[kind.amount]++
			}
		}
	}
	maps.DeleteFunc(tm.background, func(kind write, _ habit) bool { return late[kind] })
}

func (tm *timers) isBackground(a aspect) bool {
	return tm.background[write{a.Place, changed}].forms != nil || tm.background[write{a.Place, a.quantity}].forms != nil
}

// ofTimers finds the transactions that write only what the service also writes while idle, in the same form, and without
// the key of the request. If one has an amount that no idle control had, its place is noted as unattributed.
func (tm *timers) ofTimers(into *measured, changes []Change) map[int]*rule {
	if len(tm.background) == 0 || into.Kind == Idle {
		return map[int]*rule{}
	}
	ofRequest, unusual, found := map[string]bool{}, map[int][]Place{}, map[int]*rule{}
	for i, c := range changes {
		namesKey := into.Key != "" && bytes.Contains(c.New, []byte(into.Key)) && !bytes.Contains(c.Old, []byte(into.Key))
		for _, w := range tm.names.writesOf(c, into.now) {
			if h := tm.background[w.write]; namesKey || !h.forms[w.form] {
				ofRequest[transactionOf(changes, i)] = true
			} else if h.amounts[w.amount] == 0 && !c.Expires {
				unusual[i] = append(unusual[i], w.Place)
			}
		}
	}
	for i := range changes {
		if ofRequest[transactionOf(changes, i)] {
			continue
		}
		found[i] = byTimer
		for _, p := range unusual[i] {
			into.unattributed[p] = true
		}
	}
	return found
}
