package pgstore

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
	"github.com/idemstorm/idemstorm/harness/wire"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// interpreter has what the statements of all sessions have shown so far.
type interpreter struct {
	store    *Store
	explorer step.Explorer
	catalogs atomic.Pointer[catalogs]

	locks         atomic.Bool // a request took an advisory lock that outlives its transaction
	snapshot      atomic.Bool // a session asked for a level above READ COMMITTED for all its transactions
	tables        atomic.Bool // requests create, change or drop tables, so that it matters when others ask which there are
	refusedCommit atomic.Bool // see RacingTriggers
}

// Interpret implements step.Interpreted.
func (s *Store) Interpret(e step.Explorer) step.Interpreter {
	i := &interpreter{store: s, explorer: e}
	all := s.catalogs.Load()
	i.catalogs.Store(all)
	i.snapshot.Store(slices.ContainsFunc(all.list(), func(c *statement.Catalog) bool { return c.Snapshot }))
	return i
}

func (i *interpreter) catalogOf(native *pgwire.Step) *statement.Catalog {
	return i.catalogs.Load().of(native.Conn.Database)
}

func nativeOf(s *step.Step) *pgwire.Step { return s.Native.(*pgwire.Step) }

// Ending implements step.Interpreted.
func (*Store) Ending(s *step.Step, outcome step.Outcome) step.Ending {
	native, o := nativeOf(s), outcome.Native.(pgwire.Outcome)
	routine := Idle(native) || isRollback(native)
	if o.End == wire.InFlight { // the database has got it
		autocommits := native.Kind == pgwire.Query && native.TxStatus == 'I'
		commits := native.Kind == pgwire.Sync || durable.CommitForm.MatchString(s.SQL) || autocommits
		return step.Ending{Rows: true, Reverted: !commits, Routine: routine}
	}
	foundNone := o.Rows == 0 && len(o.Tags) == 1 && strings.HasSuffix(o.Tags[0], " 0")
	return step.Ending{
		Rows: o.Rows > 0, Failed: o.Code != "" || !step.Reached(o.End), Open: o.TxStatus != 'I' && step.Survives(o.End),
		Changed:  o.Rows > 0 && showsWrite(s.SQL, o.Tags), // a function that polls returns a row also if it finds no work
		Nothing:  foundNone && !strings.Contains(strings.ToLower(s.SQL), "with"),
		Reverted: slices.Contains(o.Tags, "ROLLBACK") || !step.Survives(o.End) && o.TxStatus != 'I',
		Routine:  routine,
	}
}

// showsWrite reports whether a statement has written, apart from the functions that it calls.
func showsWrite(sql string, tags []string) bool { return statement.Catalog{}.Wrote(sql, tags...) }

// Sight implements step.Interpreter.
func (i *interpreter) Sight(s *step.Step) step.Sighting {
	native := nativeOf(s)
	cs, idle := Commands(native), Idle(native)
	neutral := idle || !slices.ContainsFunc(cs, func(c Command) bool {
		return slices.Contains([]statement.Kind{statement.Rows, statement.Other, statement.Creates, statement.Empties}, c.Kind)
	})
	return step.Sighting{
		Form: statement.Form(s.SQL), Text: s.SQL, Works: len(native.Executes) > 0 && !idle, Began: native.TxStatus != 'I',
		Begins:   slices.ContainsFunc(cs, func(c Command) bool { return c.Kind == statement.Begin }),
		Snapshot: slices.ContainsFunc(cs, func(c Command) bool { return c.Snapshot }),
		Neutral:  neutral, Writes: !neutral && !i.footprintOf(native, cs).ReadOnly(),
	}
}

// Learn implements step.Interpreter.
func (i *interpreter) Learn(s *step.Step) { i.read(nativeOf(s)) }

// Follow implements step.Interpreter.
func (i *interpreter) Follow() step.Session { return &session{all: i} }

// Reload implements step.Interpreter.
func (i *interpreter) Reload(ctx context.Context) error {
	err := i.store.Prepare(ctx)
	if err == nil {
		i.catalogs.Store(i.store.catalogs.Load())
	}
	return err
}

// Disconnect implements step.Interpreter.
func (i *interpreter) Disconnect(ctx context.Context) { i.store.Disconnect(ctx) }

// RacingTriggers implements step.Interpreter. A COMMIT is one step, which may touch anything, so the schedules have each
// order of commits, but none in which two deferred triggers run before either commits. Each trigger then sees what it
// sees when its commit comes first. If it only reads and has never refused a commit, the result is that of either order.
func (i *interpreter) RacingTriggers() (names []string) {
	for n, catalog := range i.catalogs.Load().list() { // the main one comes first
		for _, t := range catalog.DeferredTriggers() {
			if t.Writes && (n > 0 || i.store.triggers.mayHaveRun(t.Name)) || i.refusedCommit.Load() {
				names = append(names, t.Name)
			}
		}
	}
	return names
}

// noteRefusedCommit notes a step that ends a transaction with an error, which a deferred trigger may have raised.
func (i *interpreter) noteRefusedCommit(native *pgwire.Step, o pgwire.Outcome, opaque bool) {
	const tryAgain = "40" // the class of deadlocks and serialization failures
	commits := o.End == wire.Answered && o.TxStatus == 'I' && !native.Failed
	if opaque && commits && o.Code != "" && !strings.HasPrefix(o.Code, tryAgain) {
		i.refusedCommit.Store(true)
	}
}

// footprintOf is what commands touch while their transaction works.
func (i *interpreter) footprintOf(native *pgwire.Step, cs []Command) (f schedule.Footprint) {
	for _, c := range cs {
		switch c.Kind {
		case statement.Commit, statement.Abort, statement.Rollback:
		default:
			f = f.Union(i.catalogOf(native).Footprint(c.Text, c.At, c.Params))
		}
	}
	if i.readsCatalog(cs) {
		f = f.Union(schedule.Reading(statement.AllTables))
	}
	if i.tables.Load() {
		f = statement.WithSchemaAccess(f)
	}
	return f
}

// readsCatalog tells whether commands ask which tables there are, while requests change that.
func (i *interpreter) readsCatalog(cs []Command) bool {
	return i.tables.Load() && slices.ContainsFunc(cs, func(c Command) bool { return c.ReadsCatalog() })
}

// read finds out what a step touches while its transaction works, and adds it to what requests are known to touch.
func (i *interpreter) read(native *pgwire.Step) (cs []Command, work schedule.Footprint) {
	cs = Commands(native)
	setsLevel := func(c Command) bool { return c.Kind == statement.Setting && c.Session && c.Snapshot }
	if native.Conn.Snapshot || slices.ContainsFunc(cs, setsLevel) {
		i.snapshot.Store(true)
	}
	if slices.ContainsFunc(cs, func(c Command) bool { return c.Schema }) && !i.tables.Swap(true) {
		i.explorer.Revise()
	}
	if locksSession(cs) {
		i.locks.Store(true)
	}
	work = i.footprintOf(native, cs)
	i.explorer.Learn(work, native.SQL())
	return cs, work
}

// isLockRelease tells whether commands release a lock that a request has taken.
func (i *interpreter) isLockRelease(cs []Command) bool {
	unlocks := func(c Command) bool { return slices.Contains(c.Calls, statement.Call{Name: unlockAll}) }
	return i.locks.Load() && slices.ContainsFunc(cs, unlocks)
}
