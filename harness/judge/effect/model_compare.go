package effect

import (
	"math"
	"slices"
)

// Compare compares a schedule or a crash point with the fresh controls. It leaves out what Controls has found.
func (m *Model) Compare(w Window) Comparison {
	c := m.newComparer(Comparison{Declared: m.declared, MayRekey: m.MayRekey(w)})
	c.alike = true
	if w, _ = m.Decide(w); m.controls.usable() {
		c.compare(&w, c.againstFresh)
		c.addVoidAnswers()
		c.addDoubledEdits()
		c.addEarlyMessages(&w)
		c.addDeclinedCalls()
	} else {
		c.got = m.meter.measure(&w, w.Changes)
		c.addSentTwice()
	}
	m.bookkeeper.book(&c.result, c.got)
	return c.result
}

// Quiet reports whether a window has no effect beside what the service does by itself.
func (m *Model) Quiet(w Window) bool {
	for a, t := range m.meter.measure(&w, w.Changes).tallies {
		if t.nonzero() && !m.declared.ignores(a.Place) && m.isAwaitable(a) {
			return false
		}
	}
	return true
}

// isAwaitable reports whether a change is a reason to wait for more. Buffers are flushed and keys expire at any time.
func (m *Model) isAwaitable(a aspect) bool {
	store := m.tables.stores[a.Table]
	return store != Files && store != Unnamed && (!m.tables.expires[a.Table] || m.rules.expiringWork[a] && a.quantity.isSum())
}

// Decide finds out from the changes what became of an operation without a success: it is executed if none of its work
// is missing. Otherwise a refused one has failed, and must have left no part of that work.
func (m *Model) Decide(w Window) (decided Window, executed bool) {
	refused, taken := w.Refused, w.Taken
	if refused+taken == 0 || !m.controls.usable() {
		return w, false
	}
	w.Refused, w.Taken = 0, 0
	if m.work.workInSession() != "" && len(m.baseline.usualWork()) == 0 { // nothing that is compared could be missing
		w.Open += refused + taken
		return w, false
	}
	done := w
	if done.Done += refused + taken; m.Compare(done).Lacks() {
		w.Failed, w.Open = w.Failed+refused, w.Open+taken
		return w, false
	}
	if done.Done, done.Open = done.Done+w.Open, 0; w.Open > 0 && m.Compare(done).Lacks() { // the work may be another operation's
		w.Open += refused + taken
		return w, false
	}
	return done, true
}

// CompareRun compares the controls of a run, and its traffic.
func (m *Model) CompareRun() Comparison {
	c, f := m.newComparer(m.controlsOfRoutes()), m.facts
	c.result.MayRekey = f.Traffic != nil && m.MayRekey(*f.Traffic)
	switch {
	case !m.controls.usable():
	case f.NoTraffic != "":
		addLine(&c.result.NotChecked, "changes under load in tables that no evidence query reads, because "+f.NoTraffic)
	case f.Traffic == nil, f.Spilled:
		if len(c.result.Missing) == 0 {
			addLine(&c.result.Missing, "the changes of the traffic were not recorded, so its effects could not be compared")
		}
	case f.NoSerial != "":
		c.compare(f.Traffic, c.againstFresh)
		c.countExecutions()
	default:
		c.compare(f.Traffic, c.againstSerial)
		c.countExecutions()
	}
	if c.got != nil && f.Declared.NoEvidence && c.got.Open > 0 && !c.got.Mixed {
		all := *f.Traffic
		all.Done, all.Open = all.Done+all.Open, 0
		c.result.AllExecuted = !m.Lacks(all)
	}
	if c.got == nil && f.Traffic != nil {
		c.got = m.meter.measure(f.Traffic, f.Traffic.Changes)
		for p := range c.got.postings { // another check has failed already, or the controls are missing
			c.result.excuse(p.Place, asQuestion)
		}
	}
	if c.got != nil {
		m.bookkeeper.book(&c.result, c.got)
	}
	return c.result
}

// Lacks reports whether traffic has so far made fewer rows or writes than its operations should.
func (m *Model) Lacks(w Window) bool {
	return slices.ContainsFunc(m.SoFar(w), func(d Difference) bool {
		return !d.More && (d.Class == Effect || d.Doubt != "" || d.Queue && d.Usual) // the last is a job that has not ended
	})
}

// HasOpenJobs reports whether the requests of traffic have saved the rows of their jobs, and some of these rows are not
// yet marked or removed as usual. Rows may be missing if the open ones explain that: a job can queue the next.
func (m *Model) HasOpenJobs(w Window) bool {
	if open := m.countOpenJobs(w); open > 0 {
		rest := w
		if rest.Operations = w.GivingUp(open); !m.Lacks(rest) {
			return true
		}
	}
	all := m.SoFar(w)
	return slices.ContainsFunc(all, func(d Difference) bool {
		lacksRows := func(e Difference) bool { return e.Table == d.Table && e.Column == "" && !e.More }
		unmarked, unremoved := d.Column != "" && d.Usual && !d.More, d.Column == "" && d.More && m.queues.drained[d.Table]
		return d.Queue && d.Store.holdsRows() && (unmarked || unremoved) && !slices.ContainsFunc(all, lacksRows)
	})
}

// SoFar compares traffic whose work may still be under way.
func (m *Model) SoFar(w Window) []Difference {
	c := m.newComparer(Comparison{})
	if m.controls.usable() {
		c.compare(&w, func(a aspect) *mismatch {
			if c.countsWrites(a) {
				return c.outsideWrites(a, w.Done*m.controls.fresh[0].of(a).writes(), math.MaxInt)
			}
			return c.againstFresh(a)
		})
	}
	return c.result.Differences
}

func (m *Model) newComparer(result Comparison) *comparer {
	return &comparer{knowledge: m.knowledge, baseline: m.baseline, describer: m.describer, result: result}
}
