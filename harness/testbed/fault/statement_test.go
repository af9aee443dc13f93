//go:build live

package fault

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// onPath1 is a system of one path to the database, and a client of that path.
func onPath1(t *testing.T) (System, func() *pgx.Conn) {
	t.Helper()
	path, dsn := openPath(t, Database, 1)
	dial := func() *pgx.Conn {
		conn, err := pgx.Connect(t.Context(), dsn)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close(context.Background()) }) // it may have been cut
		return conn
	}
	return System{Paths: []Path{path}}, dial
}

// insert commits one row in a transaction.
func insert(t *testing.T, conn *pgx.Conn, table string) error {
	t.Helper()
	tx, err := conn.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(t.Context(), "INSERT INTO "+table+" VALUES (1)"); err != nil {
		t.Fatal(err)
	}
	return tx.Commit(t.Context())
}

func count(t *testing.T, conn *pgx.Conn, table string) (n int) {
	t.Helper()
	if err := conn.QueryRow(t.Context(), "SELECT count(*) FROM "+table).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}

func TestACommitWhoseAnswerIsLostHasHappened(t *testing.T) {
	w, dial := onPath1(t)
	if _, err := dial().Exec(t.Context(), "DROP TABLE IF EXISTS unheard; CREATE TABLE unheard (n int)"); err != nil {
		t.Fatal(err)
	}
	healed := struck(t, Spec{Kind: "commit-ack-lost", On: Database, Share: 0.5}, w, func() {
		lost := 0
		for range 10 {
			if insert(t, dial(), "unheard") != nil {
				lost++
			}
		}
		if lost != 5 {
			t.Errorf("%d of 10 answers were lost, want 5", lost)
		}
	})
	if healed.Hits != 5 {
		t.Errorf("it counts %d, want 5", healed.Hits)
	}
	conn := dial()
	if err := insert(t, conn, "unheard"); err != nil {
		t.Errorf("after healing: %v", err)
	}
	if n := count(t, conn, "unheard"); n != 11 {
		t.Errorf("%d rows are there, want all 11", n)
	}
}

func TestADelayedStatementIsLateAndOthersAreNot(t *testing.T) {
	w, dial := onPath1(t)
	conn := dial()
	took := func(sql string) time.Duration {
		began := time.Now()
		if _, err := conn.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
		return time.Since(began)
	}
	const delay = 200 * time.Millisecond
	spec := Spec{Kind: "statement-delay", On: Both, Statement: "select\\s+42", Delay: delay, For: time.Hour}
	timeline, err := NewTimeline([]Spec{spec}, w)
	must(t, err)
	injector := timeline.faults[0].injector
	must(t, injector.Inject(t.Context()))
	if got := took("SELECT 42"); got < delay || injector.Hits() != 1 {
		t.Errorf("it took %v, want at least %v; %d statements were delayed", got, delay, injector.Hits())
	}
	// A busy machine may be late with any statement, so the others are counted and not timed.
	if took("SELECT 43"); injector.Hits() != 1 {
		t.Error("another statement was delayed")
	}
	must(t, injector.Heal(t.Context()))
	if took("SELECT 42"); injector.Hits() != 1 {
		t.Error("a statement was delayed after healing")
	}
}

func TestAnInjectedErrorEndsTheTransactionForReal(t *testing.T) {
	w, dial := onPath1(t)
	conn := dial()
	if _, err := conn.Exec(t.Context(), "DROP TABLE IF EXISTS refused; CREATE TABLE refused (n int)"); err != nil {
		t.Fatal(err)
	}
	struck(t, Spec{Kind: "error-share", On: Database, Code: "40001", Statement: "values \\(2\\)"}, w, func() {
		tx, err := conn.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := tx.Exec(t.Context(), "INSERT INTO refused VALUES (1)"); err != nil {
			t.Fatal(err)
		}
		var pgErr *pgconn.PgError
		if _, err := tx.Exec(t.Context(), "INSERT INTO refused VALUES (2)"); !errors.As(err, &pgErr) || pgErr.Code != "40001" {
			t.Errorf("got %v, want 40001", err)
		}
		if err := tx.Commit(t.Context()); err == nil {
			t.Error("the transaction could be committed")
		}
	})
	if n := count(t, conn, "refused"); n != 0 {
		t.Errorf("%d rows are there, want none", n)
	}
	if err := insert(t, conn, "refused"); err != nil {
		t.Errorf("after healing: %v", err)
	}
}
