package schedule

import (
	"cmp"
	"slices"
	"strings"
)

// Footprint is what a step may touch. The zero value touches nothing that another session could see.
type Footprint struct {
	All  bool  // it may touch anything, because it was not understood
	Uses []Use // sorted; one for each object and rows
}

// Use is how a step uses a table, or the values of a unique index.
type Use struct {
	Of   string // such as "public.orders", or "public.orders (idem_key)" for an index
	Rows string // the rows, as Cells writes them; "" is any row
	As   Access
}

// Access is a set of ways to use rows. PostgreSQL shows a statement only what was committed before it, under READ COMMITTED: a change is visible, and a
// lock is free, when its transaction ends. So a transaction touches its rows twice: while it works, and when it ends.
type Access uint16

// Ways to use rows while a transaction works.
const (
	Sees        Access = 1 << iota // reads committed rows
	Orders                         // reads rows in the order in which they were inserted
	Refers                         // needs a row to exist, as a foreign key does
	RefersLater                    // the same when the transaction ends, as a deferred foreign key does
	Inserts                        // adds rows, which nobody sees yet
	Numbers                        // draws a number or a time for a new row, which tells the order of insertion
	Claims                         // adds, changes or deletes a value of a unique index
	Locks                          // locks or changes rows, but not their keys
	Deletes                        // deletes rows, changes their keys, or locks them as strongly
	// Ways to use rows when a transaction ends.
	shows     // shows changed rows, and frees them
	showsKeys // shows new and deleted rows, and frees them
	settles   // decides claimed values
	frees     // frees the rows that it referred to
)

// Writes are the ways that leave something behind.
const Writes = Inserts | Numbers | Claims | Locks | Deletes

// conflicts says which ways of two sessions do not commute on the same rows.
var conflicts = map[Access]Access{
	Sees:      shows | showsKeys,
	Orders:    shows | showsKeys,
	Refers:    Deletes | showsKeys,
	Numbers:   Numbers,
	Claims:    Claims | settles,
	Locks:     Locks | Deletes | shows | showsKeys,
	Deletes:   Locks | Deletes | Refers | shows | showsKeys | frees,
	shows:     Sees | Orders | Locks | Deletes,
	showsKeys: Sees | Orders | Refers | Locks | Deletes,
	settles:   Claims,
	frees:     Deletes,
}

// conflicts are all ways that conflict with one of a set.
func (a Access) conflicts() (out Access) {
	for way, others := range conflicts {
		if a&way != 0 {
			out |= others
		}
	}
	return out
}

// atEnd is what the end of a transaction does to rows that it has used.
func (a Access) atEnd() (out Access) {
	for _, end := range []struct{ used, does Access }{
		{Locks, shows}, {Deletes, shows | showsKeys}, {Inserts, showsKeys}, {Claims, settles}, {Refers, frees}, {RefersLater, Refers | frees},
	} {
		if a&end.used != 0 {
			out |= end.does
		}
	}
	return out
}

// Reading is the footprint of a step that reads these tables.
func Reading(tables ...string) Footprint { return accessFootprint(Sees, tables) }

// WriteFootprint is the footprint of a step that writes these tables and commits at once.
func WriteFootprint(tables ...string) Footprint {
	f := accessFootprint(Sees|Locks|Deletes, tables)
	return f.Union(f.End())
}

func accessFootprint(as Access, tables []string) (f Footprint) {
	for _, table := range tables {
		f = f.Union(Footprint{Uses: []Use{{Of: table, As: as}}})
	}
	return f
}

// End is the footprint of the end of a transaction that had this one.
func (f Footprint) End() Footprint {
	out := Footprint{All: f.All}
	for _, use := range f.Uses {
		if use.As = use.As.atEnd(); use.As != 0 {
			out.Uses = append(out.Uses, use)
		}
	}
	return out
}

// AnyRows is the footprint on any rows of the same objects.
func (f Footprint) AnyRows() Footprint {
	out := Footprint{All: f.All}
	for _, use := range f.Uses {
		out = out.Union(Footprint{Uses: []Use{{Of: use.Of, As: use.As}}})
	}
	return out
}

// Local tells whether a step touches nothing that other sessions could see or wait for.
func (f Footprint) Local() bool {
	return !f.All && !slices.ContainsFunc(f.Uses, func(u Use) bool { return u.As.conflicts() != 0 })
}

// ReadOnly tells whether a step leaves nothing behind.
func (f Footprint) ReadOnly() bool {
	return !f.All && !slices.ContainsFunc(f.Uses, func(u Use) bool { return u.As&Writes != 0 })
}

// Union is what two steps touch together.
func (f Footprint) Union(g Footprint) Footprint {
	out := Footprint{All: f.All || g.All}
	switch {
	case len(g.Uses) == 0:
		out.Uses = f.Uses
		return out
	case len(f.Uses) == 0:
		out.Uses = g.Uses
		return out
	}
	all := slices.Concat(f.Uses, g.Uses)
	slices.SortFunc(all, func(a, b Use) int { return cmp.Or(strings.Compare(a.Of, b.Of), strings.Compare(a.Rows, b.Rows)) })
	for _, use := range all {
		if last := len(out.Uses) - 1; last >= 0 && out.Uses[last].Of == use.Of && out.Uses[last].Rows == use.Rows {
			out.Uses[last].As |= use.As
		} else {
			out.Uses = append(out.Uses, use)
		}
	}
	return out
}

// SharedWith leaves out what nobody can notice if all sessions together use only what is in all: rows that nobody reads, and parents that nobody deletes.
func (f Footprint) SharedWith(all Footprint) Footprint {
	if f.All || all.All {
		return f
	}
	out := Footprint{}
	for _, use := range f.Uses {
		var others Access
		for _, other := range all.Uses {
			if other.Of == use.Of {
				others |= other.As | other.As.atEnd()
			}
		}
		if others&Orders == 0 {
			others &^= Numbers
		}
		for way, disturbed := range conflicts {
			if disturbed&others == 0 {
				use.As &^= way
			}
		}
		if use.As != 0 {
			out.Uses = append(out.Uses, use)
		}
	}
	return out
}

// Includes tells whether g touches nothing that f does not.
func (f Footprint) Includes(g Footprint) bool {
	if f.All {
		return true
	}
	return !g.All && !slices.ContainsFunc(g.Uses, func(u Use) bool {
		return !slices.ContainsFunc(f.Uses, func(v Use) bool { return v.Of == u.Of && v.Rows == u.Rows && u.As&^v.As == 0 })
	})
}

// Independent tells whether two steps of different sessions commute: from any state both orders lead to the same state and give the
// same answers, and neither makes the other wait or go on.
func Independent(f, g Footprint) bool {
	switch {
	case f.Local() || g.Local():
		return true
	case f.All || g.All:
		return false
	}
	for _, use := range f.Uses {
		disturbed := use.As.conflicts()
		for _, other := range g.Uses {
			if other.Of == use.Of && other.As&disturbed != 0 && !disjoint(use.Rows, other.Rows) {
				return false
			}
		}
	}
	return true
}

// Cell is a value that a column has in all rows that a step uses.
type Cell struct{ Column, Value string }

const betweenCells, withinCell = "\x00", "\x01"

// Cells writes the rows that have these values.
func Cells(cells []Cell) string {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		texts[i] = cell.Column + withinCell + cell.Value
	}
	slices.Sort(texts)
	return strings.Join(slices.Compact(texts), betweenCells)
}

// disjoint tells whether two steps use different rows for certain: one of the columns has another value.
func disjoint(a, b string) bool {
	if a == "" || b == "" || a == b {
		return false
	}
	for cell := range strings.SplitSeq(a, betweenCells) {
		column, value, _ := strings.Cut(cell, withinCell)
		for other := range strings.SplitSeq(b, betweenCells) {
			if name, theirs, _ := strings.Cut(other, withinCell); name == column && theirs != value {
				return true
			}
		}
	}
	return false
}

// accessNames names the ways in a footprint's text.
var accessNames = []struct {
	way  Access
	name string
}{
	{Sees, "sees"},
	{Orders, "orders"},
	{Refers, "refers"},
	{RefersLater, "refers-later"},
	{Inserts, "inserts"},
	{Numbers, "numbers"},
	{Claims, "claims"},
	{Locks, "locks"},
	{Deletes, "deletes"},
	{shows, "shows"},
	{showsKeys, "shows-keys"},
	{settles, "settles"},
	{frees, "frees"},
}

// String lists what is used, and how.
func (f Footprint) String() string {
	if f.All {
		return "anything"
	}
	var words []string
	for _, use := range f.Uses {
		text := use.Of
		if use.Rows != "" {
			text += "[" + strings.NewReplacer(betweenCells, " ", withinCell, "=").Replace(use.Rows) + "]"
		}
		var ways []string
		for _, n := range accessNames {
			if use.As&n.way != 0 {
				ways = append(ways, n.name)
			}
		}
		words = append(words, text+": "+strings.Join(ways, " "))
	}
	if len(words) == 0 {
		return "nothing"
	}
	return strings.Join(words, "; ")
}
