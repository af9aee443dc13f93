package pairs

import (
	"maps"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// valuesOf reads a row. Of a session it has only what once names.
func (c *requestGroup) valuesOf(row store.RowChange, names *strings.Replacer) map[string]string {
	s, change, found := c.sessionOf(row)
	if !found {
		return serial.Values(row.Row, names)
	}
	t := c.x.Bed.Target
	if (effect.Declared{Once: t.Once, Sessions: []effect.Session{s}}).SetsAside(change) {
		if !s.Place().In(t.NotCompared) {
			c.x.Judge.Note(invariant.Judgement{Assumed: []string{s.Assumption()}})
		}
		return nil
	}
	values := serial.Values(effect.OpenSession(change).New, names)
	maps.DeleteFunc(values, func(column, _ string) bool {
		return column != row.Key[0] && !effect.Place{Table: row.Table, Column: column}.In(t.Once)
	})
	return values
}

func (c *requestGroup) sessionOf(row store.RowChange) (s effect.Session, change effect.Change, found bool) {
	if len(row.Key) != 1 {
		return s, change, false
	}
	change = effect.Change{Table: row.Table, Row: identityOf(row), New: row.Row}
	declared := effect.Declared{Sessions: testbed.Sessions(c.x.Bed).Find(change)}
	if r := c.x.rivals; r != nil {
		declared.Counted = r.Check.Controls().Declared.Counted
	}
	_, found = declared.SessionOf(change)
	if !found {
		return s, change, false
	}
	s, found = declared.SessionOf(c.withOtherVersion(change, row))
	return s, change, found
}

// withOtherVersion adds the other half of an update, since a first time in a column makes a row no session.
func (c *requestGroup) withOtherVersion(change effect.Change, row store.RowChange) effect.Change {
	for _, other := range c.undone {
		if other.Table == row.Table && other.Added != row.Added && identityOf(other) == change.Row {
			change.Old = other.Row
		}
	}
	return change
}

// identityOf reads a key of one column.
func identityOf(row store.RowChange) string {
	if len(row.Key) != 1 {
		return ""
	}
	return delta.At(row.Row, row.Key[0]).String()
}

// hasEditedSession reports whether the last requests have done more to a session than renew it.
func (c *requestGroup) hasEditedSession() bool {
	net := map[string]effect.Change{}
	for _, row := range c.undone {
		_, change, found := c.sessionOf(row)
		if !found {
			continue
		}
		both := net[change.Row]
		if row.Added {
			both.New = row.Row
		} else {
			both.Old = row.Row
		}
		net[change.Row] = both
	}
	for _, change := range net {
		if !effect.OnlyRenews(change) {
			return true
		}
	}
	return false
}
