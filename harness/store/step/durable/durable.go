// Package durable says when the writes of a connection come to outlive the process that sent them. Faults strike at
// these moments, and the explorer groups its crash points by them. statement.Catalog.Wrote says what a write is.
package durable

import (
	"regexp"
)

// State is where a step leaves the transaction of its connection.
type State int

// The states. A step outside of any transaction leaves it Committed.
const (
	Open State = iota
	Committed
	Undone // rolled back, or lost with the connection
)

// Writes follows the uncommitted writes of connections. The zero value is ready.
type Writes[Conn comparable] struct{ open map[Conn][]string }

// Step takes in a step that has ended, with the name of its write, or "" if it has none. It returns the writes that
// have become durable by it.
func (w *Writes[Conn]) Step(conn Conn, write string, after State) []string {
	writes := w.open[conn]
	if delete(w.open, conn); write != "" {
		writes = append(writes, write)
	}
	switch after {
	case Committed:
		return writes
	case Open:
		if w.open == nil {
			w.open = map[Conn][]string{}
		}
		w.open[conn] = writes
	}
	return nil
}

// The SQL statements that begin and end transactions.
var (
	BeginForm  = regexp.MustCompile(`(?i)^(begin|start transaction)\b`)
	CommitForm = regexp.MustCompile(`(?i)(^|; ?)(commit|end)( work| transaction)?[ ;]*$`)
	AbortForm  = regexp.MustCompile(`(?i)^(rollback|abort)( work| transaction)?[ ;]*$`)
)

// Controls reports whether a statement is one of these.
func Controls(form string) bool {
	return BeginForm.MatchString(form) || CommitForm.MatchString(form) || AbortForm.MatchString(form)
}
