package store

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

// A store with tables may have these capabilities.

// Executor runs the SQL of a target file. It passes no path.
type Executor interface {
	Execute(ctx context.Context, sql string) error
	// LacksTables is true if it is certain that the service has no table.
	LacksTables(context.Context) bool
}

// TableLister shows what a migration has created.
type TableLister interface {
	// Tables lists the names of the service's tables, without their schemas. complete is false if it may have others.
	Tables(context.Context) (names []string, complete bool)
}

// Drafter helps a user whose request needs a row.
type Drafter interface {
	// MissingRow drafts the last row that a request has looked for or referred to in vain, or that had nothing left;
	// the zero Draft for none.
	MissingRow(context.Context, Refused) Draft
}

// Refused is a request that did not get through.
type Refused struct {
	Steps    []EndedStep
	Path     string
	Fields   map[string]string     // the values of its body that are the same for all keys
	NamesKey func(sql string) bool // such a row would fit no other request
}

// EndedStep is a step with its outcome.
type EndedStep struct {
	Step    *step.Step
	Outcome step.Outcome
}

// Draft adds a row to a table, and the rows to which it refers. What the request does not determine is made up.
type Draft struct {
	Table      string
	Empty      string // a column such as a balance. If it is set, the statements fill it, and add no row
	Statements []string
}

// UnknownValue stands in a Draft for a value that the path has not kept, or cannot read.
const UnknownValue = "…"

// Dumper can give its tables to a new store of its kind.
type Dumper interface {
	// Dump fails if the copy would lack something. The error completes "the command runs again because".
	Dump(context.Context) (Dump, error)
	Load(context.Context, Dump) error
	// DumpsServer says that a dump holds the files of the whole server. It then fits only a server that was started in
	// the same way, and a Load that fails leaves none. Otherwise such a Load leaves the store empty.
	DumpsServer() bool
}

// Dump is the content of a store.
type Dump struct {
	Files map[string][]byte
	Empty bool // it is known to have no table
}

// Inspector asks its server about the sessions and transactions of all clients.
type Inspector interface {
	// LeftOpen returns the last statements of transactions that have written, and have been idle for some time.
	LeftOpen(ctx context.Context, idle time.Duration) ([]string, error)
	// HasOpenBatch reports whether a transaction has written, was active within a time, and is at least half that old.
	HasOpenBatch(ctx context.Context, within time.Duration) (bool, error)
	// Deadlocks counts those that the server has ended. It is complete when their sessions are closed.
	Deadlocks(context.Context) (int64, error)
	// Sessions counts the connections to the database, by the name that their client has stated; nil if it cannot.
	Sessions(context.Context) map[string]int64
	// Committer returns one that has not connected yet.
	Committer() Committer
}

// Committer commits almost nothing, and waits for the disk as the commit of a request does. It passes no path.
type Committer interface {
	Commit(context.Context) error
	Close()
}
