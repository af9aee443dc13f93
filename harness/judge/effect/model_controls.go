package effect

import (
	"fmt"
	"slices"
	"strings"
)

// Controls is what the controls show by themselves: what repeated and refused requests change.
func (m *Model) Controls() Comparison {
	c := m.baseline.comparison
	c.Differences, c.Uncompared, c.accounts = slices.Clone(c.Differences), slices.Clone(c.Uncompared), nil
	return c
}

// NeedsCare reports whether the controls accuse the service, or show what a late write or a job could have caused.
func (m *Model) NeedsCare() bool {
	uneven := func(a aspect) bool {
		fresh := talliesOf(m.controls.fresh, a)
		return !m.rules.exempt(a) && a.quantity == added && !fresh.constant()
	}
	rested := slices.ContainsFunc(m.facts.Controls, func(w Window) bool { return w.Kind == Late })
	unsure := func(d Difference) bool {
		return d.Class == Effect || !d.Steady || len(m.controls.repetitions) < 2 && !rested
	}
	unexplained := func(d Difference) bool { return d.Class == Ambiguous }
	return slices.ContainsFunc(m.baseline.comparison.Differences, unsure) ||
		slices.ContainsFunc(m.baseline.comparison.Uncompared, unexplained) || slices.ContainsFunc(m.controls.usual, uneven)
}

// SharedKeylessAnswer is the answer to a second request without a key, if it changed nothing although the first did
// the work of an execution. Any other change may come from elsewhere.
func (m *Model) SharedKeylessAnswer() string {
	usual := m.baseline.usualWork()
	isUsual := func(p Place) bool { return slices.Contains(usual, p) }
	if len(m.controls.keyless) < 2 || !slices.ContainsFunc(m.Work(*m.controls.keyless[0].Window), isUsual) ||
		!m.Quiet(*m.controls.keyless[1].Window) {
		return ""
	}
	return fmt.Sprintf("with success, %.160s", strings.Join(strings.Fields(m.controls.keyless[1].Answer), " "))
}

// NeedsPrepared reports whether a timer may work only for operations that have had their request.
func (m *Model) NeedsPrepared() bool { return len(m.controlCheck.findEndless()) > 0 }

// NeedsVaried reports whether an execution has a number, a row or a message beside its main effect.
func (m *Model) NeedsVaried() bool {
	return m.controls.usable() && slices.ContainsFunc(m.controls.changesOfExecutions(), func(a aspect) bool {
		store := m.tables.stores[a.Table]
		rows := a.quantity == added && !m.answers.keepsAnswers(a.Table) && (store.holdsRows() || store == Messages)
		return (rows || a.quantity == amount) && !m.rules.exempt(a) && !m.work.isMain(a.Place)
	})
}

// NeedsNoWork reports whether each repetition changes something that every request might change.
func (m *Model) NeedsNoWork() bool {
	return slices.ContainsFunc(m.baseline.comparison.Differences, func(d Difference) bool {
		mayCount := d.Class == Ambiguous || !d.Carries && (!d.Sum || d.ByOne) && !m.answers.toldTables()[d.Table]
		return d.During == Repetition && d.Steady && mayCount && d.Store != Unnamed && d.Store != Files
	})
}

// ChangesNothing reports whether the controls have changed no more than a file that logs each request.
func (m *Model) ChangesNothing() bool {
	counts := func(c Change) bool { return !c.isRequestLog() || m.declared.namesOnceIn(c.Table) }
	return !slices.ContainsFunc(m.facts.Controls, func(w Window) bool { return slices.ContainsFunc(w.Changes, counts) })
}

// OnlySession says what a request does, if the controls change nothing but a session and the time of a visit, and no
// repetition adds to that session; otherwise "".
func (m *Model) OnlySession() (does string) {
	if !m.controls.usable() || len(m.baseline.comparison.Differences)+len(m.baseline.comparison.Uncompared) > 0 {
		return ""
	}
	upkeep := []string{bySession.name, byClock.name, byTimer.name, byNoWork.name, byNotCompared.name}
	var firstVisits []string // a user who has never logged in has no earlier time to replace
	if !slices.ContainsFunc(m.controls.fresh, func(w *measured) bool { return !w.beginsSession() }) {
		firstVisits = m.rules.setAnew(byClock)
	}
	for _, e := range m.baseline.comparison.Ledger {
		if !slices.Contains(upkeep, e.Rule) && !slices.Contains(firstVisits, e.Place) {
			return ""
		}
	}
	if len(firstVisits) > 0 && m.declared.NoEvidence {
		return m.work.changesOnlySession(m.controls.fresh[0])
	}
	return m.work.workInSession()
}

func (w *measured) beginsSession() bool {
	return slices.ContainsFunc(w.sessions, func(c Change) bool { return c.Old == nil })
}

// WithTick returns the model as it would be if a window were one of Facts.Ticks.
func (m *Model) WithTick(w Window) *Model {
	f := *m.facts
	w.Kind = Tick
	f.Ticks = append(slices.Clip(f.Ticks), w)
	return Classify(f)
}
