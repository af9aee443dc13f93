// Package statement only forwards, to harness/internal/store/statement, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/store/statement].
package statement

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	internal "github.com/idemstorm/idemstorm/harness/internal/store/statement"
)

// Catalog is what a database says about names: its tables, views and functions. The zero value knows no name, so that every statement may touch anything.
type Catalog = internal.Catalog

// OpenCatalog connects to a database and reads its catalog.
func OpenCatalog(ctx context.Context, dsn string) (c Catalog, err error) {
	return internal.OpenCatalog(ctx, dsn)
}

// ReadCatalog reads the catalog of a database.
func ReadCatalog(ctx context.Context, conn *pgx.Conn) (Catalog, error) {
	return internal.ReadCatalog(ctx, conn)
}

// Param is a bound parameter. A nil value is NULL, or unknown.
type Param = internal.Param

// AllTables stands for the list of all tables, which some statements ask for.
const AllTables = internal.AllTables

// WithSchemaAccess adds the definitions of all tables that a footprint has rows of. It matters if requests create, change or empty tables.
func WithSchemaAccess(f schedule.Footprint) schedule.Footprint {
	return internal.WithSchemaAccess(f)
}

// Form is the normal form of SQL: what may differ between two runs of the same code is a question mark. That are literals, numbers, names that drivers
// number, such as savepoint s1402_x4, and UUIDs in names, as in tables of one tenant.
func Form(sql string) string {
	return internal.Form(sql)
}

// Text is one SQL text as it was understood: its statements, and the literals in it.
type Text = internal.Text

// Parse parses an SQL text, which may have several statements. Each form of a text is parsed once.
func Parse(sql string) (out Text) {
	return internal.Parse(sql)
}

// StartParser does nothing: the parser needs no start. It stays for programs of earlier releases.
var StartParser = internal.StartParser

// Starting is always false. It stays for programs of earlier releases.
func Starting() bool {
	return internal.Starting()
}

// Known tells whether a text can be parsed at once, as every text can. It stays for programs of earlier releases.
func Known(sql string) bool {
	return internal.Known(sql)
}

// HasCache is always true: no text waits for the parser. It stays for programs of earlier releases.
func HasCache() bool {
	return internal.HasCache()
}

// Kind is the kind of a statement.
type Kind = internal.Kind

// The kinds of statement.
const (
	Other     = internal.Other     // not understood, such as ALTER TABLE: it may do anything
	Creates   = internal.Creates   // CREATE TABLE without a foreign key or a parent
	Empties   = internal.Empties   // TRUNCATE
	Begin     = internal.Begin     // begins a transaction
	Savepoint = internal.Savepoint // SAVEPOINT and RELEASE: the transaction keeps its writes and locks
	Rollback  = internal.Rollback  // ROLLBACK TO: the transaction goes on without some of its writes and locks
	Commit    = internal.Commit    // ends the transaction
	Abort     = internal.Abort     // ROLLBACK of the whole transaction
	Setting   = internal.Setting   // changes nothing that another session can see: SET, SHOW, LISTEN, DEALLOCATE
	Rows      = internal.Rows      // SELECT, VALUES, INSERT, UPDATE, DELETE, MERGE
)

// Statement is what the text of one SQL statement says.
type Statement = internal.Statement

// Table is a table that a statement names.
type Table = internal.Table

// Condition is a column that equals a value of the statement.
type Condition = internal.Condition

// Call is a function that a statement calls.
type Call = internal.Call

// StepForm is a step's text without its values.
func StepForm(s schedule.Step) string {
	return internal.StepForm(s)
}

// DeferredTrigger is one that may run at COMMIT.
type DeferredTrigger = internal.DeferredTrigger
