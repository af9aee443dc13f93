package effect

import (
	"index/suffixarray"
	"iter"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
)

// A row may have thousands of values, and a window thousands of rows. This file has the indexes that let a rule ask
// about each of them without reading all the others again. Each index is built at its first use.

// index is that of a window, which does not change after it was measured.
type index struct {
	fresh      map[string][]*row      // the new rows, by table
	written    map[[2]string]bool     // the table and the id of each row
	cells      map[Place][]placedCell // those that were left other than they were found
	lastValues map[Place]string
}

type placedCell struct {
	row  *row
	cell *cell
}

func (w *measured) newRows(table string) []*row {
	if w.index.fresh == nil {
		w.index.fresh = map[string][]*row{}
		for _, r := range w.rows {
			if r.isNew() {
				w.index.fresh[r.table] = append(w.index.fresh[r.table], r)
			}
		}
	}
	return slices.Clip(w.index.fresh[table])
}

func (w *measured) wrote(r *row) bool {
	if w.index.written == nil {
		w.index.written = map[[2]string]bool{}
		for _, own := range w.rows {
			w.index.written[[2]string{own.table, own.id}] = true
		}
	}
	return w.index.written[[2]string{r.table, r.id}]
}

// cellsAt visits the values at a place that a window has left other than it found them.
func (m *Model) cellsAt(w *measured, p Place) iter.Seq2[*row, *cell] {
	if w.index.cells == nil {
		w.index.cells = map[Place][]placedCell{}
		for _, r := range w.rows {
			for at, c := range r.cells {
				if place := m.place(r.store, r.table, at); c.first != c.last {
					w.index.cells[place] = append(w.index.cells[place], placedCell{r, c})
				}
			}
		}
	}
	return func(yield func(*row, *cell) bool) {
		for _, found := range w.index.cells[p] {
			if !yield(found.row, found.cell) {
				return
			}
		}
	}
}

// valueAt is the last value that a window has written to a place; "" if it has written none.
func (m *Model) valueAt(w *measured, p Place) string {
	if w.index.lastValues == nil {
		w.index.lastValues = map[Place]string{}
		for _, r := range w.rows {
			if r.gone {
				continue
			}
			v := delta.Flatten(r.last)
			for _, at := range v.Paths() {
				if r.isNew() || r.cells[at] != nil {
					w.index.lastValues[m.place(r.store, r.table, at)] = v[at]
				}
			}
		}
	}
	return w.index.lastValues[p]
}

// tablesByID lists the tables of the new rows that are wanted, by their ids without quotes.
func (w *measured) tablesByID(wanted func(*row) bool) map[string][]string {
	out := map[string][]string{}
	for _, r := range w.rows {
		if id := strings.Trim(r.id, `"`); r.isNew() && r.id != "" && !slices.Contains(out[id], r.table) && wanted(r) {
			out[id] = append(out[id], r.table)
		}
	}
	return out
}

// document is the body of a request or of an answer, or a row.
type document struct {
	text     string
	flat     values
	members  map[string][]path
	digests  map[string]bool // see hasDigest
	split    *document       // see parts
	searches int
	suffixes *suffixarray.Index
}

func (d *document) values() values {
	if d.flat == nil {
		d.flat = delta.Flatten([]byte(d.text))
	}
	return d.flat
}

// hasMember reports whether a text is one of the values.
func (d *document) hasMember(text string) bool { return d.pathsOf(text) != nil }

// pathsOf lists the first few members with a value. A long list of equal values must not cost quadratic time.
func (d *document) pathsOf(text string) []path {
	const most = 8
	if d.members == nil {
		d.members = map[string][]path{}
		for _, at := range d.values().Paths() {
			if member := d.flat[at]; len(d.members[member]) < most {
				d.members[member] = append(d.members[member], at)
			}
		}
	}
	return d.members[text]
}

func (d *document) contains(text string) bool {
	const scans = 256 // cost about as much as the suffix array
	if d.searches++; d.searches <= scans || text == "" {
		return strings.Contains(d.text, text)
	}
	if d.suffixes == nil {
		d.suffixes = suffixarray.New([]byte(d.text))
	}
	return len(d.suffixes.Lookup([]byte(text), 1)) > 0
}
