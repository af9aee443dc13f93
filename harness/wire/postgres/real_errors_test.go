//go:build live

package pgwire_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/wire"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// The server raises its own error in a trigger: at once for the value 2, and at the commit for the value 3.
const raising = `
CREATE FUNCTION fail_TABLE() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s; RETURN NULL; END $$;
CREATE TRIGGER now AFTER INSERT ON TABLE FOR EACH ROW WHEN (NEW.n = 2) EXECUTE FUNCTION fail_TABLE();
CREATE CONSTRAINT TRIGGER later AFTER INSERT ON TABLE INITIALLY DEFERRED FOR EACH ROW WHEN (NEW.n = 3) EXECUTE FUNCTION fail_TABLE()`

func TestAnInjectedErrorLeavesWhatTheServersOwnLeaves(t *testing.T) {
	const (
		begun     = "BEGIN; INSERT INTO TABLE VALUES (1)"
		insert    = "INSERT INTO TABLE VALUES (2)"
		doomed    = "BEGIN; INSERT INTO TABLE VALUES (3)"
		terminate = "PERFORM pg_terminate_backend(pg_backend_pid()); PERFORM pg_sleep(20)"
	)
	causes := map[string]string{
		"08006": terminate,
		"57P01": terminate,
		"57014": "PERFORM pg_cancel_backend(pg_backend_pid()); PERFORM pg_sleep(20)",
	}
	for _, code := range pgwire.Injectable() {
		cause, known := causes[code]
		if !known {
			cause = "RAISE SQLSTATE '" + code + "'"
		}
		for name, c := range map[string]struct{ before, fails, after string }{
			"alone":                      {"SELECT 1", insert, "SELECT 1"},
			"in a transaction":           {begun, insert, "SELECT 1"},
			"after a savepoint":          {begun + "; SAVEPOINT s", insert, "ROLLBACK TO s"},
			"sent with its BEGIN":        {"SELECT 1", "BEGIN; " + insert, "SELECT 1"},
			"sent with BEGIN and COMMIT": {"SELECT 1", "START TRANSACTION; " + insert + "; COMMIT", "SELECT 1"},
			"sent with its COMMIT":       {begun, insert + "; COMMIT", "SELECT 1"},
			"at the commit":              {doomed, "COMMIT", "SELECT 1"},
			"at a commit with a comment": {doomed, "/* app=shop; action=pay */ COMMIT", "SELECT 1"},
			"at a commit that goes on":   {doomed, "COMMIT; BEGIN", "SELECT 1"},
		} {
			t.Run(code+" "+name, func(t *testing.T) {
				s := newFixture(t, nil)
				run := func(conn *pgx.Conn, sql string) error {
					_, err := conn.Exec(s.ctx, strings.ReplaceAll(sql, "TABLE", s.table))
					return err
				}
				// The client ignores the error, writes another row, and commits.
				left := func(conn *pgx.Conn) string {
					if err := run(conn, c.before); err != nil {
						t.Fatal(err)
					}
					if err := run(conn, c.fails); codeOf(err) == "" {
						t.Fatalf("got %v, want an error of the server", err)
					}
					state := "closed"
					if !conn.IsClosed() {
						state = fmt.Sprintf("%c %v %v", conn.PgConn().TxStatus(), run(conn, c.after), run(conn, "INSERT INTO TABLE VALUES (4)"))
						_ = run(conn, "END")
					}
					return fmt.Sprintf("%s, %d rows", state, s.rows(t))
				}
				control := on(strings.ReplaceAll(c.fails, "TABLE", s.table), wire.Action{Verb: wire.Fail, Code: code})
				injected := left(connect(s.ctx, t, listen(t, pgwire.Options{Controller: control}).Addr()))
				if err := run(s.direct, "DELETE FROM TABLE;"+fmt.Sprintf(raising, cause)); err != nil {
					t.Fatal(err)
				}
				if own := left(s.proxied); own != injected {
					t.Errorf("the server's error leaves %q, and the injected one %q", own, injected)
				}
			})
		}
	}
}
