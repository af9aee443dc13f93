package effect

import "slices"

// Expected is what the answers say about the executions of one operation, or of several together.
type Expected struct {
	Form        Form
	Least, Most int
	Denied      int  // were told for good that they had failed
	Unclear     int  // were told neither that, nor a success
	Again       int  // got a further first answer
	Refused     int  // cannot have been executed, but may have left a note
	FailedOpen  bool // it may lack the record of its key
	Excused     bool // its success may not promise the work
}

func (e Expected) add(more Expected) Expected {
	e.Least, e.Most, e.Denied = e.Least+more.Least, e.Most+more.Most, e.Denied+more.Denied
	e.Unclear, e.Refused, e.Again = e.Unclear+more.Unclear, e.Refused+more.Refused, e.Again+more.Again
	e.FailedOpen, e.Excused = e.FailedOpen || more.FailedOpen, e.Excused || more.Excused
	return e
}

// part is the comparison of some changes of a run with the controls of one form.
type part struct {
	*comparer
	form     *form
	changes  []Change
	expected Expected
	open     bool // the controls do not predict all of it
}

func (f *form) compare(traffic *Window, changes []Change, e Expected) *part {
	m := f.model
	if f.mayRekey == nil {
		f.mayRekey = new(m.MayRekey(*traffic))
	}
	p := &part{comparer: m.newComparer(Comparison{Declared: m.declared, MayRekey: *f.mayRekey}), form: f, changes: changes, expected: e}
	w := Window{
		Kind: Tested, End: traffic.End, Changes: changes, Ended: traffic.Ended,
		Operations: Operations{Done: e.Least, Open: e.Most - e.Least, Failed: e.Denied + e.Refused, Faultless: traffic.Faultless},
		Told:       Told{Denied: e.Denied, Unclear: e.Unclear, Spare: e.Most - e.Least},
	}
	p.compare(&w, func(a aspect) *mismatch {
		if p.predicted(a) || a.quantity == added && m.grounds.opensSums(a.Table) {
			return nil
		}
		found := p.againstFresh(a)
		if found != nil && !found.isMore() && e.FailedOpen && f.recordsKey(a.Table) {
			return nil
		}
		p.open = p.open || found == nil || !p.isNoteOfFailure(a)
		return found
	})
	m.bookkeeper.book(&p.result, p.got)
	return p
}

// recordsKey reports whether the rows of a table are the claims of keys, and not the work.
func (f *form) recordsKey(table string) bool {
	return f.model.baseline.isInRecordOfKey(rowsOf(table, changed))
}

func (p *part) isClean() bool {
	return !p.open && len(p.result.Differences)+len(p.result.Uncompared)+len(p.result.Missing) == 0
}

// proven lists the differences in one direction that are doubled or lost work.
func (p *part) proven(more bool) []Difference {
	return slices.DeleteFunc(slices.Clone(p.result.Differences), func(d Difference) bool { return d.Class != Effect || d.More != more })
}

// surplus finds the worst step that was made more often than so many executions do.
func (p *part) surplus(most int, asUsual bool) (s step, each []Change) {
	weight := func(d Difference) int {
		if s, _ := p.form.stepAt(d); s.marked {
			return 2 * d.Rank
		}
		return 2*d.Rank + 1
	}
	for _, d := range slices.SortedStableFunc(slices.Values(p.proven(true)), func(a, b Difference) int { return weight(a) - weight(b) }) {
		if s, found := p.form.stepAt(d); found {
			if each := p.form.executionsOf(s, p.changes, asUsual); len(each) > most {
				return s, each
			}
		}
	}
	return s, nil
}

// lack finds the worst step that was made less often than the answers promise. No rule of the service can explain that
// for an audit row, or if all main steps are missing and nothing was done in their place.
func (p *part) lack() (s step, found bool) {
	isMade := func(s step) bool {
		return len(firstOfEachTransaction(p.changes, p.form.find(s, p.changes))) >= p.expected.Least*s.transactions
	}
	isMore := func(d Difference) bool { return d.More }
	if p.expected.Excused || p.declared.MayHaveJobs() || slices.ContainsFunc(p.result.Differences, isMore) {
		return s, false
	}
	lacksMain := !slices.ContainsFunc(p.form.steps, func(s step) bool { return s.main && isMade(s) })
	for _, d := range p.proven(false) {
		if s, found := p.form.stepAt(d); found && !isMade(s) && (s.main && lacksMain || p.rules.isAudit(s.Table)) {
			return s, true
		}
	}
	return s, false
}

// isRefusedWork reports whether more whole executions are there than the answers permit, while some were denied.
func (p *part) isRefusedWork() (executions int, is bool) {
	whole, _ := p.form.countExecutions(p.changes, true)
	isProven := func(s step) bool {
		return s.main && p.grounds.groundOf(aspect{Place: s.Place, quantity: s.quantity}).proves()
	}
	surplus := whole - p.expected.Most
	if surplus < 1 || surplus > p.expected.Denied || !slices.ContainsFunc(p.form.steps, isProven) {
		return 0, false
	}
	executed := p.expected
	executed.Least, executed.Most, executed.Denied, executed.FailedOpen = whole, whole, executed.Denied-surplus, true
	return whole, !p.form.compare(p.got.Window, p.changes, executed).result.Lacks()
}
