package explore

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/statement"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// command is one statement that a step runs, with its values.
type command struct {
	statement.Statement
	text   statement.Text
	at     int
	params []statement.Param
}

// commands are the statements that a step runs.
func commands(step *pgwire.Step) (out []command) {
	for _, executed := range step.Executes {
		text := statement.Parse(executed.SQL)
		params := make([]statement.Param, len(executed.Params))
		for i, p := range executed.Params {
			params[i] = statement.Param{Value: p.Value, Binary: p.Binary}
		}
		for at, s := range text.Statements {
			out = append(out, command{s, text, at, params})
		}
	}
	return out
}

// footprintOf is what commands touch while their transaction works.
func (s *Stage) footprintOf(cs []command) (f schedule.Footprint) {
	for _, c := range cs {
		switch c.Kind {
		case statement.Commit, statement.Abort, statement.Rollback:
		default:
			f = f.Union(s.catalog.Load().Footprint(c.text, c.at, c.params))
		}
	}
	if s.readsCatalog(cs) {
		f = f.Union(schedule.Reading(statement.AllTables))
	}
	if s.tables.Load() {
		f = statement.WithSchemaAccess(f)
	}
	return f
}

// readsCatalog tells whether commands ask which tables there are, while requests change that.
func (s *Stage) readsCatalog(cs []command) bool {
	return s.tables.Load() && slices.ContainsFunc(cs, func(c command) bool { return c.ReadsCatalog() })
}

// read finds out what a step touches while its transaction works, and adds it to what requests are known to touch.
func (s *Stage) read(step *pgwire.Step) (cs []command, work schedule.Footprint) {
	cs = commands(step)
	if step.Conn.Snapshot || slices.ContainsFunc(cs, func(c command) bool { return c.Kind == statement.Setting && c.Session && c.Snapshot }) {
		s.snapshot.Store(true)
	}
	if slices.ContainsFunc(cs, func(c command) bool { return c.Schema }) && !s.tables.Swap(true) {
		s.mu.Lock()
		s.learned = true
		s.mu.Unlock()
	}
	if locksSession(cs) {
		s.locks.Store(true)
	}
	work = s.footprintOf(cs)
	s.learn(work, step.SQL())
	return cs, work
}

// learn adds what a step touches to what requests are known to touch.
func (s *Stage) learn(f schedule.Footprint, text string) {
	f = f.AnyRows()
	s.mu.Lock()
	defer s.mu.Unlock()
	form := statement.Form(text)
	if known := s.touches[form]; text != "" && !known.Includes(f) {
		s.touches[form] = known.Union(f).Union(f.End())
	}
	if f.All && text != "" && !slices.ContainsFunc(s.opaque, func(other string) bool { return statement.Form(other) == form }) {
		s.opaque = append(s.opaque, schedule.OneLine(text))
	}
	if !s.seen.Includes(f) {
		s.seen, s.learned = s.seen.Union(f), true
	}
}

// foundNewAccess tells once whether requests touched something that none had touched before.
func (s *Stage) foundNewAccess() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	learned := s.learned
	s.learned = false
	return learned
}

// Opaque lists the statements of requests that may touch anything, as far as the database's catalog tells.
func (s *Stage) Opaque() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.opaque)
}

// sharedPart leaves out of a footprint what no request notices, as far as their statements are known.
func (s *Stage) sharedPart(f schedule.Footprint) schedule.Footprint {
	s.mu.Lock()
	defer s.mu.Unlock()
	return f.SharedWith(s.seen)
}

// idle tells whether a step is one that pools and drivers send outside of transactions, to test a connection or to set it up. It reads no table
// whose rows change, and leaves nothing that another session could see, so its place in an order means nothing.
func idle(step *pgwire.Step) bool {
	if step.TxStatus != 'I' || len(step.Executes) == 0 || step.Kind == pgwire.Flushed {
		return false
	}
	return !slices.ContainsFunc(commands(step), func(c command) bool {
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
func locksSession(cs []command) bool {
	return slices.ContainsFunc(cs, func(c command) bool {
		return slices.ContainsFunc(c.Calls, func(call statement.Call) bool {
			name, advisory := strings.CutPrefix(strings.Replace(call.Name, "pg_try_", "pg_", 1), "pg_advisory_lock")
			return advisory && !strings.Contains(name, "xact")
		})
	})
}

// isLockRelease tells whether commands release a lock that a request has taken.
func (s *Stage) isLockRelease(cs []command) bool {
	return s.locks.Load() && slices.ContainsFunc(cs, func(c command) bool { return slices.Contains(c.Calls, statement.Call{Name: unlockAll}) })
}

// isRollback tells whether a step only rolls a transaction back, as pools do when a connection returns to them.
func isRollback(step *pgwire.Step) bool {
	cs := commands(step)
	return len(cs) == 1 && cs[0].Kind == statement.Abort
}

// hidesRace tells whether a step reads and writes, and is committed at once by a protocol in which it is one message. Other sessions could come
// between its parts, but no schedule can make them do so.
func hidesRace(step *pgwire.Step, catalog statement.Catalog) bool {
	if step.Kind != pgwire.Query || step.TxStatus != 'I' {
		return false
	}
	cs := slices.DeleteFunc(commands(step), func(c command) bool { return c.Kind == statement.Setting && !c.Session && !c.Snapshot })
	return len(cs) > 1 || slices.ContainsFunc(cs, func(c command) bool {
		return c.Writes() && c.Reads() || slices.ContainsFunc(c.Calls, func(call statement.Call) bool { return !catalog.IsSingleStep(call) })
	})
}
