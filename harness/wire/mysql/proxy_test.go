//go:build live

package mysqlwire_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
)

var server *mysql.Server

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "mysqlwire")
	if err == nil {
		server, err = mysql.StartFrom(context.Background(), "", filepath.Join(dir, "log"), mysql.Name)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	_ = server.Stop()
	_ = os.RemoveAll(dir)
	os.Exit(code)
}

// script is a controller that records every step, and does to it what act says.
type script struct {
	act func(*mysqlwire.Step) wire.Action

	mu    sync.Mutex // guards ended
	ended []string
}

func (s *script) Decide(_ context.Context, step *mysqlwire.Step) wire.Action {
	if s.act == nil {
		return wire.Action{}
	}
	return s.act(step)
}

func (s *script) Ended(step *mysqlwire.Step, o mysqlwire.Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = append(s.ended, fmt.Sprintf("%s: %s, code %d, %d changed, %d rows, in a transaction %v", step.SQL, o.End, o.Code, o.Affected, o.Rows, o.InTx))
}

func (s *script) text() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.ended, "\n")
}

func follow(t *testing.T, c mysqlwire.Controller) string {
	t.Helper()
	proxy, err := mysqlwire.Listen(mysqlwire.Options{Upstream: server.Addr(), Follow: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := proxy.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := proxy.SetController(c); err != nil {
		t.Fatal(err)
	}
	return proxy.Addr()
}

func open(t testing.TB, addr string) *sql.DB {
	t.Helper()
	db, err := sql.Open("mysql", server.DSN(addr))
	if err != nil {
		t.Fatal(err)
	}
	db.SetMaxOpenConns(1)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func TestClientsNoticeNothingOfTheProxy(t *testing.T) {
	want := everything(t, open(t, server.Addr()))
	for name, c := range map[string]mysqlwire.Controller{"followed": nil, "controlled": &script{}} {
		t.Run(name, func(t *testing.T) {
			if got := everything(t, open(t, follow(t, c))); got != want {
				t.Errorf("directly:\n%s\nthrough the proxy:\n%s", want, got)
			}
		})
	}
}

// everything sends commands of every kind, and returns the answers as text.
func everything(t *testing.T, db *sql.DB) string {
	t.Helper()
	var out strings.Builder
	show := func(query string, args ...any) {
		rows, err := db.QueryContext(t.Context(), query, args...)
		if err != nil {
			fmt.Fprintf(&out, "%.60s: %v\n", query, err)
			return
		}
		defer rows.Close()
		for again := true; again; again = rows.NextResultSet() {
			columns, _ := rows.Columns()
			fmt.Fprintf(&out, "%.60s: %v", query, columns)
			for rows.Next() {
				values := make([]sql.RawBytes, len(columns))
				into := make([]any, len(columns))
				for i := range values {
					into[i] = &values[i]
				}
				err = errors.Join(err, rows.Scan(into...))
				fmt.Fprintf(&out, " %.80q", values)
			}
			fmt.Fprintf(&out, " %v %v\n", err, rows.Err())
		}
	}
	large := strings.Repeat("x", 3<<20)
	show("DROP TABLE IF EXISTS t")
	show("CREATE TABLE t (id int PRIMARY KEY AUTO_INCREMENT, name text, at datetime DEFAULT '2026-01-01')")
	show("INSERT INTO t (name) VALUES (?), (?)", "a", nil)
	show("SELECT * FROM t WHERE name = ? OR id > ?", "a", 0)
	show("SELECT id FROM t WHERE name = 'none'")
	show("SELECT 1; SELECT 2, 3; INSERT INTO t (name) VALUES ('b'); SELECT count(*) FROM t")
	show("SELECT length(?)", large)
	show("SELECT repeat('y', 2000000)")
	show("NOT SQL")
	show("INSERT INTO t (id) VALUES (1)")
	show("DO 1")
	tx, err := db.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	result, err := tx.Exec("UPDATE t SET name = ? WHERE id < ?", "c", 3)
	affected, _ := result.RowsAffected()
	fmt.Fprintln(&out, affected, err, tx.Rollback())
	statement, err := db.PrepareContext(t.Context(), "SELECT id, name FROM t WHERE id = ?")
	if err != nil {
		t.Fatal(err)
	}
	defer statement.Close()
	for id := range 4 {
		var name sql.NullString
		fmt.Fprintln(&out, statement.QueryRow(id).Scan(new(int), &name), name)
	}
	fmt.Fprintln(&out, db.PingContext(t.Context()))
	return out.String()
}

func TestAStepIsDescribedWithItsOutcome(t *testing.T) {
	s := &script{}
	db := open(t, follow(t, s))
	for _, query := range []string{"DROP TABLE IF EXISTS d", "CREATE TABLE d (id int PRIMARY KEY)", "BEGIN", "INSERT INTO d VALUES (1), (2)", "SELECT * FROM d", "INSERT INTO d VALUES (1)", "COMMIT"} {
		_, _ = db.Exec(query)
	}
	_, _ = db.Exec("DELETE FROM d WHERE id = ?", 2)
	for _, want := range []string{
		"INSERT INTO d VALUES (1), (2): answered, code 0, 2 changed, 0 rows, in a transaction true", "SELECT * FROM d: answered, code 0, 0 changed, 2 rows, in a transaction true",
		"INSERT INTO d VALUES (1): answered, code 1062", "COMMIT: answered, code 0, 0 changed, 0 rows, in a transaction false", "DELETE FROM d WHERE id = ?: answered, code 0, 1 changed",
	} {
		if !strings.Contains(s.text(), want) {
			t.Errorf("%s\nlacks %s", s.text(), want)
		}
	}
}

// What each action does to the value, and to the client.
func TestEveryActionDoesWhatItSays(t *testing.T) {
	direct := open(t, server.Addr())
	if _, err := direct.Exec("DROP TABLE IF EXISTS n; CREATE TABLE n (name varchar(60) PRIMARY KEY, value int)"); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		action wire.Action
		value  int // -1 if either is legal
		code   uint16
	}{
		{wire.Action{}, 1, 0},
		{wire.Action{Verb: wire.CutBefore}, 0, 0},
		{wire.Action{Verb: wire.CutAfter}, 1, 0},
		{wire.Action{Verb: wire.CutInFlight}, -1, 0},
		{wire.Action{Verb: wire.Fail, Code: "1205"}, 0, 1205},
		{wire.Action{Verb: wire.Fail, Code: "1213"}, 0, 1213},
	} {
		name := c.action.Verb.String() + " " + c.action.Code
		t.Run(name, func(t *testing.T) {
			db := open(t, follow(t, &script{act: func(s *mysqlwire.Step) wire.Action {
				if strings.HasPrefix(s.SQL, "UPDATE") {
					return c.action
				}
				return wire.Action{}
			}}))
			if _, err := direct.Exec("INSERT INTO n VALUES (?, 0)", name); err != nil {
				t.Fatal(err)
			}
			_, err := db.Exec("UPDATE n SET value = value + 1 WHERE name = ?", name)
			if refused := (*driver.MySQLError)(nil); c.code != 0 && (!errors.As(err, &refused) || refused.Number != c.code) {
				t.Errorf("the client got %v, want code %d", err, c.code)
			}
			if (err != nil) != (c.action != wire.Action{}) {
				t.Errorf("the client got %v", err)
			}
			value := 0
			if err := direct.QueryRow("SELECT value FROM n WHERE name = ?", name).Scan(&value); err != nil || c.value >= 0 && value != c.value {
				t.Errorf("the value is %d (%v), want %d", value, err, c.value)
			}
			if _, err := db.Exec("SELECT 1"); err != nil { // with a new connection where the old one was cut
				t.Error(err)
			}
		})
	}
}

// The server asks for the file in the middle of its answer.
func TestAFileOfTheClientIsLoaded(t *testing.T) {
	driver.RegisterReaderHandler("rows", func() io.Reader { return strings.NewReader("1\n2\n3\n") })
	for name, c := range map[string]mysqlwire.Controller{"followed": nil, "controlled": &script{}} {
		db, rows := open(t, follow(t, c)), 0
		for _, statement := range []string{"SET GLOBAL local_infile = 1", "DROP TABLE IF EXISTS f", "CREATE TABLE f (id int)", "LOAD DATA LOCAL INFILE 'Reader::rows' INTO TABLE f"} {
			if _, err := db.ExecContext(t.Context(), statement); err != nil {
				t.Fatal(err)
			}
		}
		if err := db.QueryRow("SELECT count(*) FROM f").Scan(&rows); err != nil || rows != 3 {
			t.Errorf("%s: %d rows, %v", name, rows, err)
		}
	}
}

// A deadlock ends the whole transaction.
func TestAnInjectedDeadlockRollsBack(t *testing.T) {
	db := open(t, follow(t, &script{act: func(s *mysqlwire.Step) wire.Action {
		if strings.Contains(s.SQL, "second") {
			return wire.Action{Verb: wire.Fail, Code: "1213"}
		}
		return wire.Action{}
	}}))
	_, _ = db.Exec("DROP TABLE IF EXISTS r")
	_, _ = db.Exec("CREATE TABLE r (name text)")
	tx, err := db.Begin()
	if err != nil {
		t.Fatal(err)
	}
	_, _ = tx.Exec("INSERT INTO r VALUES ('first')")
	_, failed := tx.Exec("INSERT INTO r VALUES ('second')")
	committed := tx.Commit()
	var rows int
	if err := db.QueryRow("SELECT count(*) FROM r").Scan(&rows); err != nil || rows != 0 || failed == nil || committed != nil {
		t.Errorf("%d rows, %v; the statement: %v, the commit: %v", rows, err, failed, committed)
	}
}

// By these, clients of MariaDB decode JSON columns, among others. MySQL has none of them.
func TestClientsGetTheTypesOfMariaDB(t *testing.T) {
	const shown = 0x0c
	var offered []byte
	for _, addr := range []string{server.Addr(), follow(t, nil)} {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		greeting := make([]byte, 4)
		if _, err := io.ReadFull(conn, greeting); err != nil {
			t.Fatal(err)
		}
		greeting = make([]byte, greeting[0])
		if _, err := io.ReadFull(conn, greeting); err != nil {
			t.Fatal(err)
		}
		if err := conn.Close(); err != nil {
			t.Fatal(err)
		}
		version := bytes.IndexByte(greeting, 0)
		const more = 1 + 4 + 8 + 1 + 2 + 1 + 2 + 2 + 1 + 6 // bytes from the version to the capabilities of MariaDB
		offered = append(offered, greeting[version+more]&shown)
		if maria := bytes.Contains(greeting[:version], []byte("MariaDB")); maria && offered[0] != shown || offered[0] != offered[len(offered)-1] {
			t.Errorf("%s offers %x", addr, greeting[version+more:version+more+4])
		}
	}
}

// The client program of MySQL claims capabilities that the proxy has hidden from it.
func TestTheClientProgramGetsItsAnswers(t *testing.T) {
	for name, c := range map[string]mysqlwire.Controller{"followed": nil, "controlled": &script{}} {
		_, port, err := net.SplitHostPort(follow(t, c))
		if err != nil {
			t.Fatal(err)
		}
		user, password := server.User()
		client := exec.CommandContext(t.Context(), "mysql", "--no-defaults", "--host=127.0.0.1", "--port="+port, "--user="+user, "--skip-column-names", "--execute=SELECT 1; SELECT 'two'")
		client.Env = append(os.Environ(), "MYSQL_PWD="+password)
		if out, err := client.CombinedOutput(); err != nil || string(out) != "1\ntwo\n" {
			t.Errorf("%s: %v: %s", name, err, out)
		}
	}
}

// BenchmarkThroughput sends point queries over eight connections, directly and through the proxy in turns, and reports the ratio of the rates.
func BenchmarkThroughput(b *testing.B) {
	proxy, err := mysqlwire.Listen(mysqlwire.Options{Upstream: server.Addr(), Follow: true})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = proxy.Close() })
	var took [2]time.Duration
	var clients [2]*sql.DB
	for way, addr := range []string{server.Addr(), proxy.Addr()} {
		clients[way] = open(b, addr)
		clients[way].SetMaxOpenConns(connections)
		clients[way].SetMaxIdleConns(connections)
	}
	if _, err := clients[0].Exec("CREATE OR REPLACE TABLE points (id int PRIMARY KEY, value int) SELECT seq AS id, seq AS value FROM seq_1_to_1000"); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		for way, db := range clients {
			began := time.Now()
			var group sync.WaitGroup
			for range connections {
				group.Go(func() {
					for id := range 500 {
						var value int
						if err := db.QueryRow("SELECT value FROM points WHERE id = " + strconv.Itoa(id+1)).Scan(&value); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			group.Wait()
			took[way] += time.Since(began)
		}
	}
	b.ReportMetric(float64(took[0])/float64(took[1]), "of-direct")
}

const connections = 8
