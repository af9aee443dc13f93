package pgstore

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store/statement"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// Command is one statement that a step runs, with its values.
type Command struct {
	statement.Statement
	Text   statement.Text
	At     int
	Params []statement.Param
}

// Commands are the statements that a step runs.
func Commands(step *pgwire.Step) (out []Command) {
	for _, executed := range step.Executes {
		text := statement.Parse(executed.SQL)
		params := make([]statement.Param, len(executed.Params))
		for i, p := range executed.Params {
			params[i] = statement.Param{Value: p.Value, Binary: p.Binary}
		}
		for at, s := range text.Statements {
			out = append(out, Command{s, text, at, params})
		}
	}
	return out
}

// Idle tells whether a step is one that pools and drivers send outside of transactions, to test a connection or to set it up. It reads no table
// whose rows change, and leaves nothing that another session could see, so its place in an order means nothing.
func Idle(step *pgwire.Step) bool {
	if step.TxStatus != 'I' || len(step.Executes) == 0 || step.Kind == pgwire.Flushed {
		return false
	}
	return !slices.ContainsFunc(Commands(step), func(c Command) bool {
		switch c.Kind {
		case statement.Setting:
			return c.Session || c.Snapshot || c.Listens
		case statement.Rows:
			return !c.Static() || slices.ContainsFunc(c.Calls, func(call statement.Call) bool { return !slices.Contains(describing, call.Name) })
		}
		return true
	})
}

// describing are functions that say something of the server or of the session.
var describing = []string{"version", "current_schema", "current_schemas", "current_database", "current_setting", "pg_backend_pid", "pg_is_in_recovery", "format_type", "pg_get_expr", unlockAll}

// unlockAll releases the advisory locks that outlive transactions. Pools call it when a connection returns to them, mostly without any such lock.
const unlockAll = "pg_advisory_unlock_all"

// locksSession tells whether commands take an advisory lock that outlives the transaction.
func locksSession(cs []Command) bool {
	return slices.ContainsFunc(cs, func(c Command) bool {
		return slices.ContainsFunc(c.Calls, func(call statement.Call) bool {
			name, advisory := strings.CutPrefix(strings.Replace(call.Name, "pg_try_", "pg_", 1), "pg_advisory_lock")
			return advisory && !strings.Contains(name, "xact")
		})
	})
}

// isRollback tells whether a step only rolls a transaction back, as pools do when a connection returns to them.
func isRollback(step *pgwire.Step) bool {
	cs := Commands(step)
	return len(cs) == 1 && cs[0].Kind == statement.Abort
}

// hidesRace tells whether a step reads and writes, and is committed at once by a protocol in which it is one message. Other sessions could come
// between its parts, but no schedule can make them do so.
func hidesRace(step *pgwire.Step, catalog statement.Catalog) bool {
	if step.Kind != pgwire.Query || step.TxStatus != 'I' {
		return false
	}
	cs := slices.DeleteFunc(Commands(step), func(c Command) bool { return c.Kind == statement.Setting && !c.Session && !c.Snapshot })
	return len(cs) > 1 || slices.ContainsFunc(cs, func(c Command) bool {
		return c.Writes() && c.Reads() || slices.ContainsFunc(c.Calls, func(call statement.Call) bool { return !catalog.IsSingleStep(call) })
	})
}
