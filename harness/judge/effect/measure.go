package effect

import (
	"cmp"
	"math/big"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// meter turns the changes of a window into tallies. It sets aside each change that a harmless rule accounts for by its
// own values. Some of these rules follow from measured controls, so they apply only after learn.
type meter struct {
	declared   Declared
	names      *naming
	tables     *tableSet
	jobs       jobRecords
	timers     *timers
	batches    *batches // may be nil
	timestamps *timestamps
	idColumns  *idColumns
	bookings   *bookings
	started    time.Time // of the testbed

	firstFresh *measured // other windows count only the values that this control has; nil until it is measured
	learned    bool
	superseded map[Place]bool  // each execution writes it in older rows, and never in its own
	addedAgain map[string]bool // the table expires, and each repetition adds to it, so it is no cache
	actingGETs map[string]bool // the calls by GET that may do more than read
}

// newMeter learns what the changes of the controls show before they are measured.
func newMeter(f Facts) *meter {
	names := learnNames(f)
	mt := &meter{
		declared: f.Declared, names: names, started: f.Started,
		tables:     learnTables(f, names),
		jobs:       newJobRecords(f.Declared.JobRecords),
		timers:     learnTimers(f, names),
		batches:    learnBatches(f, names),
		timestamps: learnTimestamps(f, names),
		idColumns:  &idColumns{names: names, numbering: map[Place]numbers{}, copied: map[Place]bool{}},
		bookings: &bookings{
			declared: f.Declared, names: names, mixed: f.Traffic != nil && f.Traffic.Mixed, signs: map[signedForm]bool{},
		},
		superseded: map[Place]bool{},
		addedAgain: map[string]bool{},
	}
	if len(f.Ticks) > 0 {
		mt.timers.learnTicks(mt.measureAll(f.Controls, Fresh), mt.measureAll(f.Controls, Repetition), mt.measureAll(f.Ticks, Tick))
	}
	return mt
}

// learn puts the rules in force that follow from a first measurement of the fresh controls and of the repetitions.
func (mt *meter) learn(fresh, repetitions []*measured, actingGETs map[string]bool) {
	for _, a := range aspectsOf(fresh...) {
		if a.quantity == changed && talliesOf(fresh, a).all((*tally).nonzero) && !talliesOf(fresh, a.as(filled)).some((*tally).updated) {
			mt.superseded[a.Place] = true
		}
	}
	for _, a := range aspectsOf(repetitions...) {
		if mt.tables.expires[a.Table] && a.quantity == amount && talliesOf(repetitions, a).all((*tally).updated) {
			mt.addedAgain[a.Table] = true
		}
	}
	mt.timestamps.learnAdvanced(fresh)
	mt.idColumns.learnNumbering(fresh)
	mt.bookings.learnSigns(fresh)
	mt.actingGETs = actingGETs
	mt.learned = true
}

// measurement is the state of the meter within one window.
type measurement struct {
	*meter
	out     *measured
	rows    rowSet
	ids     func() map[[2]string]bool // see idsOfNewRows
	lasting func() map[string]bool    // see lastingNumbers
}

// measure computes the net effect of changes. It adds up what each write did, so a window may have gaps. Each row that
// comes or goes and each updated value gets one posting: with a rule that sets it aside, or else in a tally.
func (mt *meter) measure(w *Window, changes []Change) *measured {
	out := &measured{
		Window: w, names: mt.names, now: newClock(mt.started, w.End),
		tallies: map[aspect]*tally{}, postings: map[posting]int{}, unattributed: map[Place]bool{},
	}
	out.request.text, out.answer.text, out.answer.hashed = w.Request, w.Answer, w.Hashed
	changes = mt.setAsideSessions(out, mt.setAsideJobRecords(out, changes))
	out.kept = changes
	e := measurement{
		meter: mt, out: out,
		ids:     sync.OnceValue(func() map[[2]string]bool { return mt.idColumns.idsOfNewRows(changes) }),
		lasting: sync.OnceValue(func() map[string]bool { return lastingNumbers(changes) }),
	}
	for _, c := range changes {
		mt.tables.noteTable(c)
	}
	out.timers = mt.timers.ofTimers(out, changes)
	for _, i := range mt.timers.ofTicks(changes, out.now) {
		out.timers[i] = byTimer
	}
	for _, i := range mt.batches.find(w, changes, out.now) {
		out.timers[i] = byBatch
	}
	reversed := mt.bookings.reversals(w, changes)
	for i, c := range changes {
		if r := cmp.Or(out.timers[i], reversed[i], e.ruleForChange(c)); r != nil {
			e.setAside(c, r)
		} else {
			e.addChange(c)
		}
	}
	replaced := replacedRows(e.rows.list, e.out.now)
	for _, r := range e.rows.list {
		e.post(r, replaced[r])
		if !replaced[r] {
			out.rows = append(out.rows, r)
			mt.addRow(out, r)
		}
	}
	out.addMoves()
	return out
}

// setAside posts a whole change with a rule.
func (e *measurement) setAside(c Change, r *rule) {
	for _, w := range e.names.writesOf(c, e.out.now) {
		e.out.postings[posting{aspect: aspect{Place: w.Place, quantity: w.quantity}, rule: r}]++
	}
}

// post moves the postings of a row to its window, now that it is known how the row has ended.
func (e *measurement) post(r *row, replaced bool) {
	for _, p := range r.postings {
		p.ofNewRow = !r.existed && p.Column != ""
		cameBack := r.existed && !r.gone && p.Column == ""
		if p.rule == nil && (replaced || cameBack) {
			p.rule = byUndone
		} else if !r.existed && r.gone && p.Column == "" {
			p.quantity = inserted
		}
		e.out.postings[p]++
	}
	r.postings = nil
}

func (e *measurement) addChange(c Change) {
	r, before := e.rows.apply(c, e.names.table(c))
	was, is := delta.Flatten(before), delta.Flatten(c.New)
	switch {
	case was == nil:
		r.postings = append(r.postings, posting{aspect: rowsOf(r.table, added)})
		e.out.tally(rowsOf(r.table, inserted)).add(one)
		e.addNumbers(r, is, 1)
	case is == nil:
		r.postings = append(r.postings, posting{aspect: rowsOf(r.table, removed)})
		e.addNumbers(r, was, -1)
	default:
		if c.Old == nil { // it was deleted, and is back
			r.postings = append(r.postings, posting{aspect: rowsOf(r.table, added)})
			e.addNumbers(r, was, 1)
		}
		for _, u := range delta.Between(was, is) {
			r.postings = append(r.postings, e.addUpdate(r, u))
		}
	}
}

func (e *measurement) addNumbers(r *row, v values, sign int) {
	for at, text := range v {
		if s := delta.Parse(text); s.IsNumber() && !at.Element && !e.out.now.explains(scalar{}, s) && !e.isCached(r, text) {
			t := e.out.tally(aspect{Place: e.names.place(r.store, r.table, at), quantity: amount})
			t.add(times(s.N, sign))
			t.error += s.Error
		}
	}
}

func (e *measurement) addUpdate(r *row, u delta.Delta) posting {
	at := u.Path
	a := aspect{Place: e.names.place(r.store, r.table, at), quantity: amount}
	was, is := delta.Parse(u.Old), delta.Parse(u.New)
	if r.cells == nil {
		r.cells = map[path]*cell{}
	}
	if r.cells[at] == nil {
		r.cells[at] = &cell{first: u.Old}
	}
	c := r.cells[at]
	c.last = u.New
	switch {
	case was.N != nil && is.N != nil && was.Time == is.Time:
		if rule := e.ruleForNumber(r, a.Place, u); rule != nil {
			return posting{aspect: a, rule: rule}
		}
		by := new(big.Rat).Sub(is.N, was.N)
		if is.Time {
			a.quantity = shift
		} else {
			c.by.Add(&c.by, by)
		}
		t := e.out.tally(a)
		t.add(by)
		t.countUpdate(by)
		t.error += was.Error + is.Error
		t.existing, t.timelike = t.existing || r.existed, t.timelike || e.out.now.unit(is) != 0
		if is.Time {
			t.large, t.error = true, t.error+e.timestamps.shiftError(a.Place)
		}
	case u.Old == null && e.isFirstTouch(r, a.Place, is):
		return posting{aspect: a, rule: byClock}
	case r.existed && u.Old != "" && strings.HasPrefix(u.New, u.Old): // a text that grows is a list
		a.Column += evidence.Length
		t := e.out.tally(a)
		t.add(one)
		t.ups, t.existing = t.ups+1, true
	default:
		c.writes++
		e.addNumbers(r, values{at: u.Old}, -1)
		e.addNumbers(r, values{at: u.New}, 1)
		a.quantity = changed
	}
	return posting{aspect: a}
}

// addRow counts how a row has ended.
func (mt *meter) addRow(w *measured, r *row) {
	count := func(a aspect) {
		t := w.tally(a)
		t.add(one)
		if t.existing = r.existed; r.existed {
			t.rows = append(t.rows, r.id)
		}
	}
	countValue := func(p Place, q quantity, text string) {
		a := aspect{p, q, text}
		if w.Kind == Fresh && delta.Parse(text).N == nil || w.Kind != Fresh && mt.firstFresh != nil && mt.firstFresh.tallies[a] != nil {
			count(a)
		}
	}
	countUpdate := func(p Place, c *cell) {
		if w.tally(aspect{Place: p, quantity: changed}).ups += c.writes; c.first != c.last {
			count(aspect{Place: p, quantity: changed})
			countValue(p, became, c.last)
		}
	}
	switch {
	case r.gone && r.existed:
		count(rowsOf(r.table, removed))
	case r.existed:
		for at, c := range r.cells {
			if c.writes > 0 {
				countUpdate(mt.names.place(r.store, r.table, at), c)
			}
		}
	case !r.gone:
		count(rowsOf(r.table, added))
		own := delta.Flatten(r.last)
		for at, c := range r.cells {
			if p := mt.names.place(r.store, r.table, at); c.writes > 0 && mt.superseded[p] { // a later operation has written it
				countUpdate(p, c)
				own[at] = c.first
			} else {
				w.tally(aspect{Place: p, quantity: filled}).ups += c.writes
			}
		}
		for at, text := range own {
			if !at.Element && text != null {
				p := mt.names.place(r.store, r.table, at)
				count(aspect{Place: p, quantity: filled})
				countValue(p, holds, text)
			}
		}
	}
}

// addMoves counts what has gone from some rows to others, which no sum shows.
func (w *measured) addMoves() {
	byRow := map[Place]*tally{}
	for _, r := range w.rows {
		for at, c := range r.cells {
			p := w.names.place(r.store, r.table, at)
			if byRow[p] == nil {
				byRow[p] = new(tally)
			}
			byRow[p].add(&c.by)
		}
	}
	for p, t := range byRow {
		least := new(big.Rat).Sub(&t.gained, &t.net)
		if t.gained.Cmp(least) < 0 {
			least = &t.gained
		}
		if sum := w.of(aspect{Place: p, quantity: amount}); least.Sign() > 0 {
			move := w.tally(aspect{Place: p, quantity: moved})
			move.add(least)
			move.ups, move.large, move.existing, move.error = sum.ups+sum.downs, true, sum.existing, sum.error
		}
	}
}

func (mt *meter) measureAll(windows []Window, kind Kind) (list []*measured) {
	for i := range windows {
		if w := &windows[i]; w.Kind == kind {
			list = append(list, mt.measure(w, w.Changes))
		}
	}
	return list
}
