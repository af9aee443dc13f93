package pgstore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// SQLSTATEs that not every statement can end with.
const (
	readOnly             = "25006"
	serializationFailure = "40001"
	deadlockDetected     = "40P01"
	tooManyConnections   = "53300" // refuses a new connection, and never answers a statement
	queryCanceled        = "57014"
)

// mayRaise tells whether PostgreSQL can answer a step with an error. A session may end at any statement. A conflict, a deadlock and a cancellation need
// a statement that works on rows, or a commit. An uncontested commit can only be cancelled. A read-only transaction refuses only writes.
func mayRaise(code string, step schedule.Step) bool {
	switch code {
	case tooManyConnections:
		return false
	case readOnly, serializationFailure, deadlockDetected, queryCanceled:
	default:
		return true
	}
	atCommit := code == queryCanceled || code != readOnly && !step.Uncontested
	if step.Kind == schedule.Commit {
		return atCommit
	}
	return slices.ContainsFunc(statement.Parse(step.SQL).Statements, func(s statement.Statement) bool {
		switch s.Kind {
		case statement.Commit:
			return atCommit
		case statement.Rows, statement.Other:
			return code != readOnly || step.Writes
		}
		return false
	})
}

func faults() []store.Fault {
	codes := slices.DeleteFunc(pgwire.Injectable(), func(code string) bool { return code == tooManyConnections })
	return store.Errors("the database answers with error", codes)
}
