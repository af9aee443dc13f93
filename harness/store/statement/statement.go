// Package statement says what SQL statements touch: which tables, in which rows, and how. A port of PostgreSQL's parser reads the text, and the catalog of the
// database says what a name means: a view, a table with triggers, a function of the service's own.
package statement

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Kind is the kind of a statement.
type Kind string

// The kinds of statement.
const (
	Other     Kind = ""          // not understood, such as ALTER TABLE: it may do anything
	Creates   Kind = "creates"   // CREATE TABLE without a foreign key or a parent
	Empties   Kind = "empties"   // TRUNCATE
	Begin     Kind = "begin"     // begins a transaction
	Savepoint Kind = "savepoint" // SAVEPOINT and RELEASE: the transaction keeps its writes and locks
	Rollback  Kind = "rollback"  // ROLLBACK TO: the transaction goes on without some of its writes and locks
	Commit    Kind = "commit"    // ends the transaction
	Abort     Kind = "abort"     // ROLLBACK of the whole transaction
	Setting   Kind = "setting"   // changes nothing that another session can see: SET, SHOW, LISTEN, DEALLOCATE
	Rows      Kind = "rows"      // SELECT, VALUES, INSERT, UPDATE, DELETE, MERGE
)

// Statement is what the text of one SQL statement says.
type Statement struct {
	Kind     Kind    `json:"kind"`
	Snapshot bool    `json:"snapshot,omitempty"` // asks for an isolation level above READ COMMITTED
	Session  bool    `json:"session,omitempty"`  // a setting beyond the transaction that can change the meaning of other statements
	Listens  bool    `json:"listens,omitempty"`  // the session gets notifications from now on
	Schema   bool    `json:"schema,omitempty"`   // creates, changes, drops or empties tables
	Tables   []Table `json:"tables,omitempty"`   // that it names, views included
	Calls    []Call  `json:"calls,omitempty"`    // functions
}

// Table is a table that a statement names.
type Table struct {
	Schema  string          `json:"schema,omitempty"` // "" if the text has none
	Name    string          `json:"name"`
	As      schedule.Access `json:"as"`
	Rows    []Condition     `json:"rows,omitempty"`    // what holds for all rows that are used
	Columns []string        `json:"columns,omitempty"` // that an INSERT or UPDATE writes; nil after an INSERT without a list
	Sorted  []string        `json:"sorted,omitempty"`  // columns by which rows are sorted or compared; "*" if any order will do
}

// Condition is a column that equals a value of the statement.
type Condition struct {
	Column  string `json:"column"`
	Param   int    `json:"param,omitempty"`   // the number of a parameter, from 1
	Literal int    `json:"literal,omitempty"` // the number of a literal in the text, from 1
}

// Call is a function that a statement calls.
type Call struct {
	Schema string `json:"schema,omitempty"`
	Name   string `json:"name"`
	Of     string `json:"of,omitempty"` // the name of the setting that set_config changes
}

// Static tells whether a statement reads no table whose rows change while requests run.
func (s Statement) Static() bool {
	return !slices.ContainsFunc(s.Tables, func(t Table) bool { return t.As&schedule.Writes != 0 || !isStatic(t.Schema, t.Name) })
}

// ReadsCatalog tells whether a statement asks the database which tables, columns or indexes there are. Drivers that only look types up do not.
func (s Statement) ReadsCatalog() bool {
	return slices.ContainsFunc(s.Tables, func(t Table) bool {
		return t.Schema == "information_schema" || (t.Schema == "" || t.Schema == "pg_catalog") && slices.Contains(schemaTables, t.Name)
	}) || slices.ContainsFunc(s.Calls, func(c Call) bool { return c.Name == "to_regclass" })
}

var schemaTables = []string{"pg_attribute", "pg_class", "pg_constraint", "pg_index", "pg_indexes", "pg_namespace", "pg_tables", "pg_views"}

// Writes tells whether a statement's own text writes or locks rows.
func (s Statement) Writes() bool {
	return slices.ContainsFunc(s.Tables, func(t Table) bool { return t.As&schedule.Writes != 0 })
}

// Changes tells whether a statement's own text changes rows.
func (s Statement) Changes() bool {
	return slices.ContainsFunc(s.Tables, func(t Table) bool { return t.As&schedule.Claims != 0 })
}

// Reads tells whether a statement reads tables apart from the rows that it changes.
func (s Statement) Reads() bool {
	return slices.ContainsFunc(s.Tables, func(t Table) bool { return t.As&schedule.Writes == 0 })
}
