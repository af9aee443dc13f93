package effect

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// KeyStore is where a service claims its keys. The zero value says that no control has shown it.
type KeyStore struct {
	Store  Store
	Tables []string
}

// KeyStoreOf finds the first change of each fresh control that holds its key. A key that is also kept in Redis is claimed there.
func KeyStoreOf(f Facts) (ks KeyStore) {
	controls := f.Controls
	for _, route := range f.Routes {
		controls = slices.Concat(controls, route.Controls)
	}
	for _, w := range controls {
		holdsKey := func(c Change) bool { return c.Holds(w.Key) }
		first := slices.IndexFunc(w.Changes, holdsKey)
		switch {
		case w.Kind != Fresh || w.Key == "" || first < 0:
		case slices.ContainsFunc(w.Changes, func(c Change) bool { return c.Store.HoldsKeys() && holdsKey(c) }):
			return KeyStore{Store: Redis}
		case !slices.Contains(ks.Tables, w.Changes[first].Table):
			ks.Store, ks.Tables = w.Changes[first].Store, append(ks.Tables, w.Changes[first].Table)
		}
	}
	return ks
}

// Holds reports whether a change is that of a row with a key in it.
func (c Change) Holds(key string) bool {
	return c.Store.holdsRows() && (strings.Contains(c.Row, key) || bytes.Contains(c.New, []byte(key)) || bytes.Contains(c.Old, []byte(key)))
}

// Statements is a regular expression for the SQL that uses the key store; "" if that has no tables.
func (ks KeyStore) Statements() string {
	if len(ks.Tables) == 0 {
		return ""
	}
	var names []string
	for _, table := range ks.Tables {
		names = append(names, regexp.QuoteMeta(table[strings.LastIndex(table, ".")+1:]))
	}
	return `\b(` + strings.Join(names, "|") + `)\b`
}
