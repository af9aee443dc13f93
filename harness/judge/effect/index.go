package effect

import (
	"iter"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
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
func (w *measured) cellsAt(p Place) iter.Seq2[*row, *cell] {
	if w.index.cells == nil {
		w.index.cells = map[Place][]placedCell{}
		for _, r := range w.rows {
			for at, c := range r.cells {
				if place := w.names.place(r.store, r.table, at); c.first != c.last {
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
func (w *measured) valueAt(p Place) string {
	if w.index.lastValues == nil {
		w.index.lastValues = map[Place]string{}
		for _, r := range w.rows {
			if r.gone {
				continue
			}
			v := delta.Flatten(r.last)
			for _, at := range v.Paths() {
				if r.isNew() || r.cells[at] != nil {
					w.index.lastValues[w.names.place(r.store, r.table, at)] = v[at]
				}
			}
		}
	}
	return w.index.lastValues[p]
}

// storedByID is tablesByID for the new rows of stores, without calls and messages.
func (w *measured) storedByID() map[string][]string {
	return w.tablesByID(func(r *row) bool { return r.store.holdsRows() })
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
