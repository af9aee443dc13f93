package effect

import "slices"

// changesOfExecutions lists what each fresh request does: the rows that it adds, and what it does to others.
// One request may begin a list or a sum that another one extends.
func (m *Model) changesOfExecutions() (list []aspect) {
	for _, a := range m.usual {
		fresh := talliesOf(m.fresh, a)
		if (a.quantity == added || fresh.some((*tally).exists)) && a.quantity != became && fresh.all((*tally).nonzero) {
			list = append(list, a)
		}
	}
	return list
}

// effects lists what a fresh request does and a repetition does not, apart from keeping the answer and what expires.
func (m *Model) effects() []aspect {
	return slices.DeleteFunc(m.changesOfExecutions(), func(a aspect) bool {
		mayLast := !m.expires[a.Table] && m.stores[a.Table] != Unnamed
		return talliesOf(m.repetitions, a).some((*tally).nonzero) || m.exempt(a) || m.keepsAnswers(a.Table) || !mayLast
	})
}

// isUnprotected reports whether a repetition does all that an execution does. The effect must be among that, unless the
// service can have one out of sight.
func (m *Model) isUnprotected() bool {
	f := m.facts
	if !f.Declared.NoEvidence || f.Declared.Shared || len(f.Missing)+len(f.NotChecked)+len(f.Open)+len(m.editsOfExecutions()) > 0 {
		return false
	}
	return !slices.ContainsFunc(m.changesOfExecutions(), func(a aspect) bool {
		return m.stores[a.Table] == Unnamed || !talliesOf(m.repetitions[:m.ownRepetitions()], a).accumulates()
	})
}

// isOnlyTrace reports whether the work of a service may be out of sight, so that only a count shows how often it is
// done: a repetition does all that an execution does, or an execution only keeps a row of which no client is told.
func (m *Model) isOnlyTrace(count Place, during Kind) bool {
	elsewhere := func(a aspect) bool { return during != Tested || a.Table != count.Table }
	return len(m.toldTables()) == 0 && !slices.ContainsFunc(m.effects(), elsewhere)
}

// isMain reports whether a place holds what the operation is for, so that no hint may propose to ignore it: the rows
// whose id the answer has, or an amount that is taken or moved. Without those it is any amount, or the only change.
func (m *Model) isMain(p Place) bool {
	if d := m.facts.Declared; p.In(d.Once) || p.Column == "" && slices.Contains(d.Counted, p.Table) {
		return true
	}
	return m.main()[p]
}

func (m *Model) mainPlaces() map[Place]bool {
	var plain, amounts, all []Place
	for _, a := range m.changesOfExecutions() {
		if m.exempt(a) || m.keepsAnswers(a.Table) || m.expires[a.Table] || m.drained[a.Table] {
			continue
		}
		fresh := talliesOf(m.withVaried(m.fresh, a), a)
		isAmount := a.quantity.isSum() && fresh.accumulates() && fresh.some(func(t *tally) bool { return t.large })
		switch all = append(all, a.Place); {
		case a.quantity == added && (m.toldTables()[a.Table] || m.isAnnounced(a.Table)), a.quantity == moved, isAmount && fresh[0].net.Sign() < 0:
			plain = append(plain, a.Place)
		case isAmount && m.isAmountOfWork(a):
			amounts = append(amounts, a.Place)
		}
	}
	if len(all) == 1 && len(m.editsOfExecutions()) == 0 {
		plain = all
	} else if len(plain) == 0 {
		plain = amounts
	}
	main := map[Place]bool{}
	for _, p := range plain {
		main[p] = true
	}
	return main
}

// toldRows finds the tables with a new row whose id is in the answer.
func (w *measured) toldRows() map[string]bool {
	out := map[string]bool{}
	for _, r := range w.rows {
		if r.isNew() && r.id != "" && w.answer.hasMember(r.id) {
			out[r.table] = true
		}
	}
	return out
}
