//go:build live

package mysqlwire_test

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	driver "github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

func TestAnInjectedErrorLeavesWhatTheServersOwnLeaves(t *testing.T) {
	const update = "UPDATE kept SET n = 3 WHERE id = 1"
	for name, c := range map[string]struct {
		code                  uint16
		statement, cause, end string
	}{
		"a row is locked":           {1205, update, "BEGIN; " + update, "ROLLBACK"},
		"a backup holds the commit": {1205, "COMMIT", "FLUSH TABLES WITH READ LOCK", "UNLOCK TABLES"},
		"a deadlock":                {1213, update, "BEGIN; INSERT INTO kept VALUES (5, 0), (6, 0), (7, 0), (8, 0); " + update, "ROLLBACK"},
		"the query is killed":       {1317, "KILL QUERY connection_id()", "DO 0", "DO 0"},
		"read-only at a write":      {1290, update, "SET GLOBAL read_only = 1", "SET GLOBAL read_only = 0"},
		"read-only at the commit":   {1290, "COMMIT", "SET GLOBAL read_only = 1", "SET GLOBAL read_only = 0"},
	} {
		t.Run(name, func(t *testing.T) {
			other := connect(t, server.Addr(), "")
			run := func(conn *sql.Conn, statements string) {
				t.Helper()
				if _, err := conn.ExecContext(t.Context(), statements); err != nil {
					t.Fatal(statements, err)
				}
			}
			run(other, "CREATE USER IF NOT EXISTS plain; GRANT SELECT, INSERT, UPDATE ON *.* TO plain")
			// The result counts the rows of the transaction that its own session still sees.
			leftAfterError := func(addr, cause string) (rows int) {
				run(other, "DROP TABLE IF EXISTS kept; CREATE TABLE kept (id int PRIMARY KEY, n int); INSERT INTO kept VALUES (1, 1)")
				conn := connect(t, addr, "plain")
				if c.code == 1205 {
					run(conn, "SET lock_wait_timeout = 1, innodb_lock_wait_timeout = 1")
				}
				run(conn, "BEGIN; INSERT INTO kept VALUES (2, 2)")
				defer run(conn, "ROLLBACK")
				run(other, cause)
				var rival sync.WaitGroup
				if c.code == 1213 && cause == c.cause { // in either order, the server ends the smaller transaction
					rival.Go(func() { _, _ = other.ExecContext(t.Context(), "UPDATE kept SET n = 4 WHERE id = 2") })
				}
				_, err := conn.ExecContext(t.Context(), c.statement)
				rival.Wait()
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

// connect logs in as a user without a password, or for "" as the administrator, whom a read-only server lets write.
func connect(t *testing.T, addr, user string) *sql.Conn {
	dsn := server.DSN(addr)
	if user != "" {
		dsn = user + dsn[strings.Index(dsn, "@"):]
	}
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	conn, err := db.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}
