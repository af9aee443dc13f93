package effect

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// ruleForChange returns the rule that accounts for a whole change by its own values; nil if none does.
func (e *measurement) ruleForChange(c Change) *rule {
	switch table := e.names.table(c); {
	case e.declared.namesOnceIn(table):
	case c.isRequestLog():
		return byNoWork
	case c.Store == Calls && e.isRead(table):
		return byRead
	case !e.tables.expires[table]:
	case c.New == nil:
		return byExpiry
	case c.Old == nil && e.startsCount(delta.Flatten(c.New)) && !e.declared.mayHoldQuota(table):
		return byAttemptCounter
	}
	return nil
}

// isRequestLog reports whether a change is in a file that has also noted a request for a page that does not exist.
func (c Change) isRequestLog() bool { return c.Store == Files && delta.At(c.New, "log").IsTrue() }

// startsCount reports whether a row holds nothing but ones and the time.
func (e *measurement) startsCount(v values) bool {
	for _, text := range v {
		if text != "1" && !e.out.now.explains(scalar{}, delta.Parse(text)) {
			return false
		}
	}
	return true
}

// ruleForNumber returns the rule that accounts for one update of a number or a time; nil if none does.
func (e *measurement) ruleForNumber(r *row, p Place, u delta.Delta) *rule {
	was, is := delta.Parse(u.Old), delta.Parse(u.New)
	cleared := is.N.Sign() == 0 && e.out.now.unit(was) != 0
	deadline := e.learned && (e.out.now.renews(was, is) || !r.existed && e.out.now.unit(is) != 0)
	overtaken := e.learned && e.out.Kind == Tested && e.timestamps.timed[p] && e.out.now.overtakes(was, is)
	switch {
	case slices.Contains(e.declared.Once, p.String()):
	case !e.timestamps.advanced[p] && (e.out.now.explains(was, is) || cleared || deadline || overtaken ||
		e.timestamps.sliding[p] == u.Old):
		return byClock
	case e.isCached(r, u.New):
		return byExpiry
	case e.numbersRow(r, p, u):
		return byRowID
	}
	return nil
}

// isFirstTouch reports whether an old row gets its first time at a place that each execution touches.
func (e *measurement) isFirstTouch(r *row, p Place, is scalar) bool {
	return r.existed && e.timestamps.touched[p] && !e.timestamps.advanced[p] && e.out.now.says(is) &&
		!slices.Contains(e.declared.Once, p.String())
}

// isCached reports whether a number in a row that expires is a copy of one that the window has written to last.
func (e *measurement) isCached(r *row, text string) bool {
	return e.learned && e.tables.expires[r.table] && !e.addedAgain[r.table] && e.lasting()[text]
}

// lastingNumbers lists the old and new values of the updates in rows that do not expire.
func lastingNumbers(changes []Change) map[string]bool {
	out := map[string]bool{}
	for _, c := range changes {
		if !c.Expires && c.Old != nil && c.New != nil {
			for _, u := range delta.Of(c.Old, c.New) {
				out[u.Old], out[u.New] = true, true
			}
		}
	}
	return out
}

// numbersRow reports whether an update has handed out the id of a new row, or points to one. Where only the last value
// of a counter shows, it would hide the numbers that were used up before.
func (e *measurement) numbersRow(r *row, p Place, u delta.Delta) bool {
	n, numbers := e.idColumns.numbering[p]
	if !numbers || n.counts && !e.tables.showsWrites[r.table] || p.In(e.declared.Once) {
		return false
	}
	if n.byOldValue {
		return e.ids()[[2]string{n.table, u.Old}]
	}
	return e.ids()[[2]string{n.table, u.New}]
}

// setAsideJobRecords posts the records of job libraries, one place for each library, and returns the other changes.
func (mt *meter) setAsideJobRecords(w *measured, changes []Change) []Change {
	if len(mt.jobs) == 0 {
		return changes
	}
	return slices.DeleteFunc(slices.Clone(changes), func(c Change) bool {
		library := mt.jobs.libraryOf(c)
		if library == "" || len(mt.declared.Once) > 0 && mt.declared.namesOnceIn(mt.names.table(c)) {
			return false
		}
		w.postings[posting{aspect: rowsOf("records of "+library, added), rule: byJobLibrary}]++
		return true
	})
}

// isRead reports whether a kind of call is set aside because it only reads.
func (mt *meter) isRead(table string) bool {
	return mt.learned && isGET(table) && slices.Contains(mt.declared.UndeclaredCalls, table) && !mt.actingGETs[table]
}

// setAsideSessions posts the changes of sessions, and returns the others. A session that once names stays, opened.
func (mt *meter) setAsideSessions(w *measured, changes []Change) (others []Change) {
	d := mt.declared
	if len(d.Sessions) == 0 {
		return changes
	}
	for _, c := range changes {
		s, found := d.SessionOf(c)
		switch {
		case !found:
			others = append(others, c)
		case d.SetsAside(c):
			w.sessions = append(w.sessions, c)
			w.postings[posting{aspect: rowsOf(s.Place().Table, added), rule: bySession}]++
		default:
			mt.tables.namedSessions[mt.names.table(c)] = true
			others = append(others, OpenSession(c))
		}
	}
	return others
}
