package effect

import (
	"cmp"
	"encoding/json"
	"math/big"
	"strconv"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
	"github.com/idemstorm/idemstorm/harness/internal/facts/evidence"
)

// measured is the net effect of a window.
type measured struct {
	*Window
	tallies      map[aspect]*tally
	rows         []*row          // in the order of their first changes
	postings     map[posting]int // what the ledger accounts for
	kept         []Change        // all but the records of job libraries and sessions
	timers       map[int]*rule   // by the index of each of those that a timer has made
	unattributed map[Place]bool
	optional     *measured   // see Window.Optional
	controls     []*measured // see Window.Controls

	sessions []Change              // that were set aside
	edits    map[sessionValue]edit // see sessionEdits

	request, answer document
	index           index
}

func (w *measured) of(a aspect) *tally {
	if t := w.tallies[a]; t != nil {
		return t
	}
	return nothing
}

func (w *measured) tally(a aspect) *tally {
	if w.tallies[a] == nil {
		w.tallies[a] = new(tally)
	}
	return w.tallies[a]
}

// row is what has happened to one row during a window.
type row struct {
	store         Store
	table, id     string
	existed, gone bool
	last          []byte         // its latest values
	cells         map[path]*cell // those that were updated
	postings      []posting
	text          *document         // of last; nil until it is needed
	versions      []json.RawMessage // what each write has left or set
	read          []*document       // see history
}

func (r *row) document() *document {
	if r.text == nil {
		r.text = &document{text: string(r.last)}
	}
	return r.text
}

func (r *row) isNew() bool { return !r.existed && !r.gone }

// cell is a value that was updated.
type cell struct {
	first, last string // null for NULL
	writes      int    // that changed no sum
	by          big.Rat
}

const null = delta.Null

// rowSet finds the row of each change.
type rowSet struct {
	byID map[[2]string]*row
	list []*row
}

// apply notes a change. It returns its row, and the values that the row had before, also if it was deleted meanwhile.
func (s *rowSet) apply(c Change, table string) (r *row, before []byte) {
	if s.byID == nil {
		s.byID = map[[2]string]*row{}
	}
	was, is := [2]string{c.Table, c.Row}, [2]string{c.Table, c.Row}
	if c.Row == "" { // a row without a primary key is known by its values
		was[1], is[1] = string(c.Old), string(c.New)
	}
	if r = s.byID[was]; r == nil {
		r = &row{store: c.Store, table: table, id: c.Row, existed: c.Old != nil}
		s.list = append(s.list, r)
	}
	if delete(s.byID, was); is[1] != "" {
		s.byID[is] = r
	}
	if before = c.Old; before == nil && r.existed {
		before = r.last
	}
	if r.last, r.gone, r.text = c.New, c.New == nil, nil; r.gone {
		r.last = c.Old
	}
	r.versions = append(append(r.versions, c.Writes...), c.New)
	if r.gone && !r.existed {
		r.versions = nil
	}
	return r, before
}

// meter measures one window.
type meter struct {
	*Model
	out     *measured
	now     clock
	rows    rowSet
	ids     func() map[[2]string]bool // see idsOfNewRows
	lasting func() map[string]bool    // see lastingNumbers
}

// measure computes the net effect of changes. It adds up what each write did, so a window may have gaps. Each row that
// comes or goes and each updated value gets one posting: with a rule that sets it aside, or else in a tally.
func (m *Model) measure(w *Window, changes []Change) *measured {
	out := &measured{Window: w, tallies: map[aspect]*tally{}, postings: map[posting]int{}, unattributed: map[Place]bool{}}
	out.request.text, out.answer.text = w.Request, w.Answer
	changes = m.setAsideSessions(out, m.setAsideJobRecords(out, changes))
	out.kept = changes
	e := meter{
		Model: m, out: out, now: newClock(m.facts.Started, w.End),
		ids:     sync.OnceValue(func() map[[2]string]bool { return m.idsOfNewRows(changes) }),
		lasting: sync.OnceValue(func() map[string]bool { return lastingNumbers(changes) }),
	}
	for _, c := range changes {
		m.noteTable(c)
	}
	out.timers = m.ofTimers(out, changes)
	for _, i := range m.ofTicks(w, changes) {
		out.timers[i] = byTimer
	}
	reversed := m.reversals(w, changes)
	for i, c := range changes {
		if r := cmp.Or(out.timers[i], reversed[i], e.ruleForChange(c)); r != nil {
			e.setAside(c, r)
		} else {
			e.addChange(c)
		}
	}
	replaced := replacedRows(e.rows.list, e.now)
	for _, r := range e.rows.list {
		e.post(r, replaced[r])
		if !replaced[r] {
			out.rows = append(out.rows, r)
			m.addRow(out, r)
		}
	}
	m.addMoves(out)
	return out
}

// setAside posts a whole change with a rule.
func (e *meter) setAside(c Change, r *rule) {
	for _, w := range e.writesOf(c, e.now) {
		e.out.postings[posting{aspect: aspect{Place: w.Place, quantity: w.quantity}, rule: r}]++
	}
}

// post moves the postings of a row to its window, now that it is known how the row has ended.
func (e *meter) post(r *row, replaced bool) {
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

func (e *meter) addChange(c Change) {
	r, before := e.rows.apply(c, e.table(c))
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

func (e *meter) addNumbers(r *row, v values, sign int) {
	for at, text := range v {
		if s := delta.Parse(text); s.IsNumber() && !at.Element && !e.now.explains(scalar{}, s) && !e.isCached(r, text) {
			t := e.out.tally(aspect{Place: e.place(r.store, r.table, at), quantity: amount})
			t.add(times(s.N, sign))
			t.error += s.Error
		}
	}
}

func (e *meter) addUpdate(r *row, u delta.Delta) posting {
	at := u.Path
	a := aspect{Place: e.place(r.store, r.table, at), quantity: amount}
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
		t.existing, t.timelike = t.existing || r.existed, t.timelike || e.now.unit(is) != 0
		if is.Time {
			t.large, t.error = true, t.error+e.shiftError(a.Place)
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
func (m *Model) addRow(w *measured, r *row) {
	count := func(a aspect) {
		t := w.tally(a)
		t.add(one)
		if t.existing = r.existed; r.existed {
			t.rows = append(t.rows, r.id)
		}
	}
	countValue := func(p Place, q quantity, text string) {
		a := aspect{p, q, text}
		if w.Kind == Fresh && delta.Parse(text).N == nil || w.Kind != Fresh && m.fresh != nil && m.fresh[0].tallies[a] != nil {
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
				countUpdate(m.place(r.store, r.table, at), c)
			}
		}
	case !r.gone:
		count(rowsOf(r.table, added))
		own := delta.Flatten(r.last)
		for at, c := range r.cells {
			if p := m.place(r.store, r.table, at); c.writes > 0 && m.superseded[p] { // a later operation has written it
				countUpdate(p, c)
				own[at] = c.first
			} else {
				w.tally(aspect{Place: p, quantity: filled}).ups += c.writes
			}
		}
		for at, text := range own {
			if !at.Element && text != null {
				p := m.place(r.store, r.table, at)
				count(aspect{Place: p, quantity: filled})
				countValue(p, holds, text)
			}
		}
	}
}

// addMoves counts what has gone from some rows to others, which no sum shows.
func (m *Model) addMoves(w *measured) {
	byRow := map[Place]*tally{}
	for _, r := range w.rows {
		for at, c := range r.cells {
			p := m.place(r.store, r.table, at)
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

func quote(value string) string {
	if value == null {
		return "NULL"
	}
	return strconv.Quote(value)
}
