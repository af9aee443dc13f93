package replay

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Unread is the store of a change that stands for a failed read. Its table is the error.
const Unread effect.Store = ""

// Place is where and how something has changed. It has no values, because ids and times differ in each replay.
type Place struct {
	effect.Place
	Store effect.Store
	verb  verb
}

type verb string

const (
	added   verb = "added a row to"
	deleted verb = "deleted a row from"
	changed verb = "changed"
	sent    verb = "sent"
)

// withoutCaches drops what expires if anything else has changed, and what may have expired by itself.
func withoutCaches(changes []effect.Change) []effect.Change {
	lasts := slices.ContainsFunc(changes, func(c effect.Change) bool { return !c.Expires })
	return slices.DeleteFunc(slices.Clone(changes), func(c effect.Change) bool { return c.Expires && (lasts || c.New == nil) })
}

func placesOf(changes []effect.Change) (places []Place) {
	known := map[Place]bool{}
	for _, c := range changes {
		add := func(v verb, table, column string) {
			p := Place{effect.Place{Table: table, Column: column}, c.Store, v}
			if !known[p] {
				known[p] = true
				places = append(places, p)
			}
		}
		switch table := c.TableName(); {
		case c.Expires: // the name of a session or of a rate limit has no pattern
			add(changed, c.Table, "")
		case c.Store.HoldsKeys():
			add(changed, table, "")
			add(changed, c.Table, "") // it stays if a second recording shows that the name is drawn
		case c.Leaves():
			add(sent, table, "")
		case c.Old == nil:
			add(added, table, "")
		case c.New == nil:
			add(deleted, table, "")
		default:
			for _, column := range delta.ChangedColumns(c.Old, c.New) {
				add(changed, table, column)
			}
		}
	}
	return places
}

// lacking lists the wanted places that are not among the seen ones. A recording has only the net changes, so an update
// on one side may be a deleted and a new row on the other.
func lacking(wanted, seen []Place) []Place {
	return slices.DeleteFunc(slices.Clone(wanted), func(p Place) bool {
		then, now := inTable(p, wanted, wanted), inTable(p, seen, wanted)
		switch {
		case slices.ContainsFunc(now, func(q Place) bool { return q.verb == p.verb && q.Column == p.Column }):
			return true
		case p.verb == changed:
			return has(now, added) && has(now, deleted)
		}
		return has(then, added) && has(then, deleted) && has(now, changed)
	})
}

func has(places []Place, v verb) bool {
	return slices.ContainsFunc(places, func(p Place) bool { return p.verb == v })
}

// inTable returns those of some places that are in the table of p. A table that the recording lacks may be that one
// under another name.
func inTable(p Place, places, recorded []Place) []Place {
	return slices.DeleteFunc(slices.Clone(places), func(q Place) bool {
		if q.Store != p.Store || q.Table == p.Table {
			return q.Store != p.Store
		}
		return !mayBeOneTable(p.Table, q.Table) || slices.ContainsFunc(recorded, func(r Place) bool { return r.Table == q.Table })
	})
}

var number = regexp.MustCompile(`\d+`)

// mayBeOneTable allows for a new id in a name, and for the database, which a name has only if another one has such a table too.
func mayBeOneTable(a, b string) bool {
	a, b = "."+number.ReplaceAllString(a, "*"), "."+number.ReplaceAllString(b, "*")
	return strings.HasSuffix(a, b) || strings.HasSuffix(b, a)
}
