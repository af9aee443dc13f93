//go:build live

package mysqlwire_test

import (
	"database/sql"
	"errors"
	"fmt"
	"testing"

	driver "github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/internal/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/internal/wire/mysql"
)

func TestAnInjectedErrorLeavesWhatTheServersOwnLeaves(t *testing.T) {
	const update = "UPDATE kept SET n = 3 WHERE id = 1"
	for name, c := range map[string]struct {
		code                  uint16
		statement, cause, end string
	}{
		"a row is locked":           {1205, update, "BEGIN; " + update, "ROLLBACK"},
		"a backup holds the commit": {1205, "COMMIT", "FLUSH TABLES WITH READ LOCK", "UNLOCK TABLES"},
	} {
		t.Run(name, func(t *testing.T) {
			other := connect(t, server.Addr())
			run := func(conn *sql.Conn, statements string) {
				t.Helper()
				if _, err := conn.ExecContext(t.Context(), statements); err != nil {
					t.Fatal(statements, err)
				}
			}
			// The result counts the rows of the transaction that its own session still sees.
			leftAfterError := func(addr, cause string) (rows int) {
				run(other, "DROP TABLE IF EXISTS kept; CREATE TABLE kept (id int PRIMARY KEY, n int); INSERT INTO kept VALUES (1, 1)")
				conn := connect(t, addr)
				run(conn, "SET lock_wait_timeout = 1, innodb_lock_wait_timeout = 1; BEGIN; INSERT INTO kept VALUES (2, 2)")
				defer run(conn, "ROLLBACK")
				run(other, cause)
				_, err := conn.ExecContext(t.Context(), c.statement)
				run(other, c.end)
				if refused, is := errors.AsType[*driver.MySQLError](err); !is || refused.Number != c.code {
					t.Fatalf("got %v, want error %d", err, c.code)
				}
				if err := conn.QueryRowContext(t.Context(), "SELECT count(*) FROM kept WHERE id = 2").Scan(&rows); err != nil {
					t.Fatal(err)
				}
				return rows
			}
			injecting := follow(t, &script{act: func(s *mysqlwire.Step) wire.Action {
				if s.SQL == c.statement {
					return wire.Action{Verb: wire.Fail, Code: fmt.Sprint(c.code)}
				}
				return wire.Action{}
			}})
			if own, injected := leftAfterError(server.Addr(), c.cause), leftAfterError(injecting, "DO 0"); own != injected {
				t.Errorf("the server's error leaves %d rows, and the injected one %d", own, injected)
			}
		})
	}
}

func connect(t *testing.T, addr string) *sql.Conn {
	conn, err := open(t, addr).Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}
