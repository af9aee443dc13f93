// Package mysqlwire follows connections of the protocol of MySQL and MariaDB. A Controller sees each command before the server does, may hold it, and
// decides what happens to it. It learns the result before the client does.
//
// One command is one step: a query, or the execution of a prepared statement. What prepares, resets or closes passes. The proxy offers no
// compression. If the server offers TLS and the client wants it, the proxy speaks TLS with both.
package mysqlwire

import (
	"context"
	"regexp"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// Controller decides what happens to each step. Many connections call its methods at once, and each connection calls them in order: Decide, Ended, Decide, …
type Controller interface {
	// Decide is called before a step is forwarded, and holds it until it returns. ctx ends when the client or the connection is gone.
	Decide(ctx context.Context, step *Step) wire.Action
	// Ended is called once for every step that was decided, before the client can see the end of its answer.
	Ended(step *Step, outcome Outcome)
}

// Step is a command that runs SQL.
type Step struct {
	Conn     uint64 // of the connection; counts from 1
	Server   string // see wire.Conn.Dialled
	Thread   uint32 // of the server, as SHOW PROCESSLIST has it
	SQL      string // "" if it was prepared where the proxy could not see it
	Prepared bool
	InTx     bool // a transaction was open before
	Manual   bool // the client has turned autocommit off, so that any statement begins a transaction
}

// Outcome is the result of a step.
type Outcome struct {
	End      wire.End
	Code     uint16 // of an error; 0 for none
	SQLState string // of an error
	Affected uint64 // rows changed
	Rows     int64  // rows returned
	InTx     bool   // a transaction is open afterwards
	manual   bool   // see Step.Manual

	row *[]wire.Value // a pointer keeps outcomes comparable
}

// Row is the first row that was returned, if it was kept. It may hold secrets.
func (o Outcome) Row() []wire.Value {
	if o.row == nil {
		return nil
	}
	return *o.row
}

// errorTexts are the errors that Fail words as the server does: SQLSTATE and text by code.
var errorTexts = map[string]struct {
	code           uint16
	state, message string
}{
	"1205": {1205, "HY000", "Lock wait timeout exceeded; try restarting transaction"},
	"1213": {1213, "40001", "Deadlock found when trying to get lock; try restarting transaction"},
	"1290": {1290, "HY000", "The server is running with the --read-only option so it cannot execute this statement"},
	"1317": {1317, "70100", "Query execution was interrupted"},
}

// Injectable lists the codes that Fail can answer.
func Injectable() []string { return []string{"1205", "1213", "1290", "1317"} }

var commitOrRollback = regexp.MustCompile(`(?is)^(\s|/\*.*?\*/)*(commit|rollback)(\s+work)?(\s|;|/\*.*?\*/)*$`)

// endsTransaction reports whether the server rolls the whole transaction back with an error. Otherwise it only undoes
// the statement.
func endsTransaction(code, sql string) bool {
	return code == "1213" || commitOrRollback.MatchString(sql)
}
