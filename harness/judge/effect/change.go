package effect

import "encoding/json"

// Store is a kind of store.
type Store string

// The stores whose changes can be captured.
const (
	Postgres Store = "postgres"
	MySQL    Store = "mysql"
	SQLite   Store = "sqlite"
	Redis    Store = "redis"
	Mongo    Store = "mongodb"
	Calls    Store = "calls" // to other services; each call is a new row

	// In these, too, each change is a new row.
	Messages Store = "messages" // published ones, with the member "payload"; the table names the channel
	Files    Store = "files"    // text that was appended to a file, in the member "appended"; the table names the file
	Unnamed  Store = "unnamed"  // uses of a connection that the target file does not name; the table is its address
)

// holdsRows reports whether a store keeps data, so that a later change can take an earlier one back.
func (s Store) holdsRows() bool { return s != Calls && s != Messages && s != Files && s != Unnamed }

// Leaves reports whether a change is a message or a call, which no comparison of rows shows.
func (c Change) Leaves() bool { return c.Store == Messages || c.Store == Calls }

// HoldsKeys reports whether the rows of a store are keys with values, so that a table is only a pattern of names.
func (s Store) HoldsKeys() bool { return s == Redis }

// committer is the store whose transactions the changes of a store are part of. Of messages, only NOTIFY has one.
func (s Store) committer() Store {
	if s == Messages {
		return Postgres
	}
	return s
}

// Change is a committed change of one row, document or Redis key.
type Change struct {
	Store Store `json:"store"`
	// Tx is equal for the changes of one transaction. It is empty if the store shows only the net change of a row between
	// two reads, and not each write.
	Tx    string `json:"tx,omitempty"`
	Table string `json:"table"`
	// Row identifies the row in its table, such as by the values of the primary key. It is empty if the table has none.
	Row string `json:"row,omitempty"`
	// Old and New are JSON objects with a member for each column. Numbers are exact. A new row has no Old, and a deleted
	// row has no New.
	Old json.RawMessage `json:"old,omitempty"`
	New json.RawMessage `json:"new,omitempty"`
	// Writes led from Old to New in a store of keys, in this order. Each is an object with the columns that it has set.
	// They are listed only if one has replaced the value of another.
	Writes []json.RawMessage `json:"writes,omitempty"`
	// Expires says that the store removes the row by itself, as Redis does with a key that has a time to live.
	Expires bool `json:"expires,omitempty"`
}

// KeyPattern is equal for keys that differ only in their ids, such as prices:7 and prices:8.
func KeyPattern(key string) string { return Change{Store: Redis, Row: key}.TableName() }

// IsMadeBy reports whether another change has inserted the row of this one.
func (c Change) IsMadeBy(other Change) bool {
	return other.Old == nil && other.Store == c.Store && other.Table == c.Table && other.Row == c.Row
}
