//go:build live

package pgwire_test

import (
	"context"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/idemstorm/idemstorm/harness/wire"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

var modes = map[string]pgx.QueryExecMode{
	"simple":   pgx.QueryExecModeSimpleProtocol,
	"extended": pgx.QueryExecModeExec,
	"prepared": pgx.QueryExecModeCacheStatement,
}

func TestAnInjectedErrorComesAsItsCodeAndRunsNothing(t *testing.T) {
	for _, code := range pgwire.Injectable() {
		for mode, exec := range modes {
			t.Run(code+" "+mode, func(t *testing.T) {
				r := on("INSERT", wire.Action{Verb: wire.Fail, Code: code})
				s := newFixture(t, r)
				_, err := s.proxied.Exec(s.ctx, "INSERT INTO "+s.table+" VALUES ($1)", exec, 1)
				if codeOf(err) != code {
					t.Fatalf("got %v", err)
				}
				if n := s.rows(t); n != 0 {
					t.Errorf("%d rows", n)
				}
				if got := r.last(t, "INSERT").outcome; got.End != wire.Injected || got.Code != code {
					t.Errorf("outcome %+v", got)
				}
				fatal := code == "57P01" || code == "08006"
				if err := selectOne(s.ctx, s.proxied); (err != nil) != fatal {
					t.Errorf("the session afterwards: %v", err)
				}
				if s.proxy.Stats().Injected != 1 {
					t.Errorf("stats %+v", s.proxy.Stats())
				}
			})
		}
	}
}

func TestAnInjectedErrorFailsTheOpenTransactionForReal(t *testing.T) {
	for mode, exec := range modes {
		t.Run(mode, func(t *testing.T) {
			s := newFixture(t, on("VALUES (2)", wire.Action{Verb: wire.Fail, Code: "40001"}))
			run := func(sql string) (string, error) {
				// Not Exec: without arguments it ignores the mode.
				rows, _ := s.proxied.Query(s.ctx, sql, exec)
				rows.Close()
				return rows.CommandTag().String(), rows.Err()
			}
			for _, sql := range []string{"BEGIN", "INSERT INTO " + s.table + " VALUES (1)"} {
				if _, err := run(sql); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := run("INSERT INTO " + s.table + " VALUES (2)"); codeOf(err) != "40001" {
				t.Fatalf("got %v", err)
			}
			if status := s.proxied.PgConn().TxStatus(); status != 'E' {
				t.Errorf("status %c, want E", status)
			}
			if _, err := run("SELECT 1"); codeOf(err) != "25P02" {
				t.Errorf("a statement in the failed transaction: %v", err)
			}
			if tag, err := run("COMMIT"); tag != "ROLLBACK" || err != nil {
				t.Errorf("COMMIT gave %q, %v", tag, err)
			}
			if n := s.rows(t); n != 0 {
				t.Errorf("%d rows survived", n)
			}
		})
	}
}

// A failed COMMIT ends its transaction, so that the next statement of the connection works.
func TestAnErrorInjectedAtACommitEndsTheTransaction(t *testing.T) {
	for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeSimpleProtocol, pgx.QueryExecModeExec, pgx.QueryExecModeCacheStatement} {
		t.Run(mode.String(), func(t *testing.T) {
			r := &recorder{act: func(_ context.Context, step *pgwire.Step) wire.Action {
				if strings.EqualFold(step.SQL(), "COMMIT;") {
					return wire.Action{Verb: wire.Fail, Code: "40001"}
				}
				return wire.Action{}
			}}
			s := newFixture(t, r)
			for range 2 { // the second round fails if the first left something behind
				for _, sql := range []string{"BEGIN", "INSERT INTO " + s.table + " VALUES (1)", "COMMIT;", "SELECT 1"} {
					want := ""
					if sql == "COMMIT;" {
						want = "40001"
					}
					if _, err := s.proxied.Exec(t.Context(), sql, mode); codeOf(err) != want {
						t.Fatalf("%s: %v", sql, err)
					}
				}
				if status := s.proxied.PgConn().TxStatus(); status != 'I' || s.rows(t) != 0 {
					t.Errorf("status %c, %d rows", status, s.rows(t))
				}
			}
		})
	}
}

func TestAnErrorInjectedAtASplitSyncUndoesTheStatement(t *testing.T) {
	r := &recorder{act: func(_ context.Context, step *pgwire.Step) wire.Action {
		if step.Of != nil {
			return wire.Action{Verb: wire.Fail, Code: "40001"}
		}
		return wire.Action{SplitSync: strings.Contains(step.SQL(), "INSERT")}
	}}
	s := newFixture(t, r)
	if err := s.insert(1); codeOf(err) != "40001" {
		t.Errorf("got %v", err)
	}
	if status := s.proxied.PgConn().TxStatus(); status != 'I' || s.rows(t) != 0 {
		t.Errorf("status %c, %d rows", status, s.rows(t))
	}
	if err := selectOne(s.ctx, s.proxied); err != nil {
		t.Error(err)
	}
}

func TestAStatementThatFailedByInjectionIsNotTakenForPrepared(t *testing.T) {
	failed := false
	r := &recorder{act: func(_ context.Context, step *pgwire.Step) wire.Action {
		if len(step.Prepares) > 0 && !failed {
			failed = true
			return wire.Action{Verb: wire.Fail, Code: "53300"}
		}
		return wire.Action{}
	}}
	s := newFixture(t, r)
	if _, err := s.proxied.Prepare(s.ctx, "p", "SELECT 1"); codeOf(err) != "53300" {
		t.Fatal(err)
	}
	if _, err := s.proxied.Exec(s.ctx, "p", pgx.QueryExecModeSimpleProtocol); err == nil {
		t.Error("p exists")
	}
	if _, err := s.proxied.Prepare(s.ctx, "p", "SELECT 2"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.proxied.Exec(s.ctx, "p"); err != nil || r.last(t, "SELECT 2").step.SQL() != "SELECT 2" {
		t.Error(err)
	}
}

func TestAnErrorInjectedAtAFlushIsFollowedByNothingUntilSync(t *testing.T) {
	for _, open := range []bool{false, true} {
		s := newFixture(t, &recorder{act: func(_ context.Context, step *pgwire.Step) wire.Action {
			if step.Kind == pgwire.Flushed {
				return wire.Action{Verb: wire.Fail, Code: "40001"}
			}
			return wire.Action{}
		}})
		w := s.speaker(t)
		status := byte('I')
		if open {
			w.send(&pgproto3.Query{String: "BEGIN"})
			w.expect("CZ")
			status = 'E'
		}
		w.send(&pgproto3.Parse{Query: "SELECT 1"}, &pgproto3.Bind{}, &pgproto3.Execute{}, &pgproto3.Flush{})
		w.expect("E")
		w.send(&pgproto3.Parse{Query: "SELECT 2"}, &pgproto3.Flush{}, &pgproto3.Bind{}, &pgproto3.Execute{}, &pgproto3.Sync{})
		if ready := w.expect("Z").(*pgproto3.ReadyForQuery); ready.TxStatus != status {
			t.Errorf("status %c, want %c", ready.TxStatus, status)
		}
		w.send(&pgproto3.Query{String: "ROLLBACK"})
		if !open {
			w.expect("NCZ")
		} else {
			w.expect("CZ")
		}
	}
}
