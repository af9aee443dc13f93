package pgstore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// session is what is known of one connection during a schedule. It implements step.Session.
type session struct {
	all      *interpreter
	inTx     bool               // its transaction began in this schedule
	wrote    bool               // its transaction has changed rows
	tx       schedule.Footprint // what the transaction has touched so far
	snapshot bool               // the transaction is above READ COMMITTED
	fixed    bool               // and what it sees no longer depends on others
	flushed  schedule.Footprint // of statements that the client has sent with Flush, and not ended by a Sync
	pending  bool               // there are such statements
	listens  bool               // it gets notifications
}

func (s *session) State() step.State {
	return step.State{InTransaction: s.inTx, Wrote: s.wrote, Listens: s.listens}
}

func (s *session) Describe(sent *step.Step, snapshot bool) *step.Described {
	native := nativeOf(sent)
	s.snapshot = s.snapshot || snapshot
	shown, work, counts := s.describe(native)
	if !counts {
		return nil
	}
	shown.Uncontested = s.commitsFreely(native)
	d := &step.Described{Step: shown, Work: work, Unfinished: native.Kind == pgwire.Flushed}
	if hidesRace(native, *s.all.catalogOf(native)) {
		d.Caveat = "a race inside this statement was not explored, because the simple protocol runs and commits it in one message: " +
			schedule.OneLine(shown.SQL)
	}
	if shown.Kind != schedule.Commit {
		d.Asks = native.SQL()
		for _, executed := range native.Executes {
			for _, param := range executed.Params {
				d.Asks += "\x00" + string(param.Value)
			}
		}
	}
	return d
}

// commitsFreely reports whether the commit of the present transaction can lose no conflict. That needs READ COMMITTED,
// and no constraint that it checks. The level of a transaction that began before the schedule is not known.
func (s *session) commitsFreely(native *pgwire.Step) bool {
	isKnown := s.inTx || native.TxStatus == 'I'
	return isKnown && !s.snapshot && !s.all.snapshot.Load() && statement.DefersNothing(s.all.catalogOf(native))
}

func (s *session) Released(d *step.Described) {
	if s.tx = s.tx.Union(d.Work); d.Unfinished {
		s.pending, s.flushed = true, s.flushed.Union(d.Work)
	}
}

func (s *session) Ended(sent *step.Step, outcome step.Outcome, held *step.Described) step.Result {
	native, o := nativeOf(sent), outcome.Native.(pgwire.Outcome)
	wrote := s.all.catalogOf(native).Wrote(sent.SQL, o.Tags...)
	switch o.TxStatus {
	case 'T', 'E':
		s.inTx, s.wrote = s.inTx || native.TxStatus == 'I', s.wrote || wrote
	case 'I':
		*s = session{all: s.all, listens: s.listens}
	}
	if held == nil {
		return step.Result{}
	}
	opaque := held.Step.Footprint.All
	s.all.noteRefusedCommit(native, o, opaque)
	return step.Result{
		// An open transaction keeps its locks, unless the statement released an advisory lock, or was not understood:
		// that may have released a savepoint.
		Frees:      o.End != wire.Answered || o.TxStatus != 'T' || opaque || strings.Contains(sent.SQL, "pg_advisory_unlock"),
		Notifies:   o.TxStatus == 'I' && (held.Step.Kind == schedule.Commit || held.Step.Writes || native.TxStatus != 'I'),
		InFunction: wrote && !showsWrite(sent.SQL, o.Tags),
		Bound:      o.Bound,
	}
}

// describe returns a step as schedules show it, and what it touches while its transaction works. counts is false for a step that no other session can
// observe: preparing a statement, an empty one, a Sync that commits nothing.
//
// A Sync is a step of its own only if it commits an autocommitted write. Inside an explicit transaction it commits nothing, and after a pure read
// no other session can see it or wait for it.
func (s *session) describe(native *pgwire.Step) (out schedule.Step, work schedule.Footprint, counts bool) {
	sharedPart := s.all.explorer.SharedPart
	switch {
	case native.Failed: // the client may have closed the connection already
		return out, work, false
	case native.Of != nil:
		work = s.all.footprintOf(native, Commands(native.Of))
		return schedule.Step{Kind: schedule.Commit, SQL: native.Of.SQL(), Footprint: sharedPart(work.End())}, work, true
	case native.Kind == pgwire.Sync:
		return schedule.Step{Kind: schedule.Commit, Footprint: sharedPart(s.flushed.End())}, s.flushed, s.pending
	}
	if s.startsSnapshot(native) {
		return schedule.Step{Kind: schedule.Statement, SQL: "PREPARE " + native.Prepares[0].SQL, Footprint: sharedPart(everything)}, everything, true
	}
	cs, work := s.all.read(native)
	if len(cs) == 0 || Idle(native) && !s.all.readsCatalog(cs) && !s.all.isLockRelease(cs) {
		return out, work, false
	}
	if slices.ContainsFunc(cs, func(c Command) bool { return c.Listens }) { // it misses what was sent before
		s.listens = true
		return schedule.Step{Kind: schedule.Statement, SQL: native.SQL(), Footprint: sharedPart(everything)}, work, true
	}
	s.snapshot = s.snapshot || s.all.snapshot.Load() || slices.ContainsFunc(cs, func(c Command) bool { return c.Snapshot })
	if s.snapshot && len(work.Uses) > 0 { // it sees all tables as they were when the transaction began
		work = everything
	}
	begins, ends := false, false
	for _, c := range cs {
		s.fixed = s.fixed || c.Kind == statement.Rows
		begins = begins || c.Kind == statement.Begin
		ends = ends || c.Kind == statement.Commit || c.Kind == statement.Abort || c.Kind == statement.Rollback
	}
	touched := work
	autocommitted := native.TxStatus == 'I' && !begins
	out = schedule.Step{Kind: schedule.Statement, SQL: native.SQL(), Writes: !work.ReadOnly(), Counts: statement.CountsRows(native.SQL())}
	out.InTransaction = !autocommitted || native.Kind == pgwire.Flushed
	switch {
	case autocommitted && native.Kind == pgwire.Extended && out.Writes && (work.All || !work.Includes(work.End())): // others see it only when it commits
		out.Kind = schedule.Execute
	case autocommitted && native.Kind != pgwire.Flushed:
		touched = work.Union(work.End())
	case ends && native.TxStatus != 'I' && !s.inTx: // it began before the schedule
		touched = everything
	case ends:
		touched = work.Union(s.tx.Union(work).End())
	}
	out.Footprint = sharedPart(touched)
	if s.all.explorer.Params {
		out.Params = formatParams(native.Executes)
	}
	return out, work, true
}

// startsSnapshot tells whether a step only prepares a statement, and thereby decides what its transaction sees. Some clients do so before each statement, such as
// lib/pq. A statement with a name is prepared once for each connection, so that it would be a step in some schedules only.
func (s *session) startsSnapshot(native *pgwire.Step) bool {
	if !s.snapshot || s.fixed || native.TxStatus != 'T' || len(native.Executes) > 0 || len(native.Prepares) == 0 || native.Prepares[0].Name != "" {
		return false
	}
	s.fixed = true
	return true
}

var everything = schedule.Footprint{All: true}

func formatParams(statements []pgwire.Statement) (out []string) {
	for _, statement := range statements {
		for i, param := range statement.Params {
			switch {
			case param.Value == nil:
				out = append(out, fmt.Sprintf("$%d = NULL", i+1))
			case param.Binary:
				out = append(out, fmt.Sprintf("$%d = \\x%x", i+1, param.Value))
			default:
				out = append(out, fmt.Sprintf("$%d = '%s'", i+1, param.Value))
			}
		}
	}
	return out
}
