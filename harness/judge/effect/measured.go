package effect

import (
	"encoding/json"
	"math/big"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// measured is the net effect of a window.
type measured struct {
	*Window
	names *naming
	now   clock // from the start of the testbed to the end of the window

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
