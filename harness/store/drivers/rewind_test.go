package drivers

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/ncruces/go-sqlite3/driver"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/store/sqlite"
)

func (b *bed) store() store.Store { return b.routes[server].To.Store }

func (b *bed) checkpoint(t testing.TB) store.Checkpoint {
	t.Helper()
	saved, err := b.store().(store.Rewinder).Checkpoint(t.Context())
	check(t, err)
	t.Cleanup(func() { check(t, saved.Close(context.Background())) })
	return saved
}

// rewind drops what the capture shows of it.
func (b *bed) rewind(t *testing.T, to store.Checkpoint) {
	t.Helper()
	_, err := to.Rewind(t.Context())
	check(t, err)
	b.changes(t)
}

func (b *bed) changes(t *testing.T) (texts []string) {
	t.Helper()
	changes, err := b.recorder.Read(t.Context())
	check(t, err)
	for _, c := range changes {
		texts = append(texts, fmt.Sprintf("%s: %s to %s", c.Table, string(c.Old), string(c.New)))
	}
	slices.Sort(texts)
	return texts
}

// dialect has what differs between the stores with SQL.
type dialect struct {
	serial, bytes string
	setup         []string // makes the table entries refuse deletes
	dsn           func(url string) (driver, dsn string)
}

var dialects = map[string]dialect{
	"postgres": {
		"serial PRIMARY KEY", `bytea DEFAULT '\x00ff'`,
		[]string{
			"CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'no'; END $$",
			"CREATE TRIGGER kept BEFORE DELETE ON entries FOR EACH ROW EXECUTE FUNCTION refuse()",
		},
		func(url string) (string, string) { return "pgx", url },
	},
	"mysql": {
		"int AUTO_INCREMENT PRIMARY KEY", "varbinary(9) DEFAULT x'00ff'",
		[]string{"CREATE TRIGGER kept BEFORE DELETE ON entries FOR EACH ROW BEGIN SIGNAL SQLSTATE '45000'; END"},
		func(address string) (string, string) {
			u, _ := url.Parse(address)
			return "mysql", fmt.Sprintf("%s@tcp(%s)%s", u.User, u.Host, u.Path)
		},
	},
	"sqlite": {
		"integer PRIMARY KEY AUTOINCREMENT", "blob DEFAULT x'00ff'",
		[]string{"PRAGMA journal_mode = wal", "CREATE TRIGGER kept BEFORE DELETE ON entries BEGIN SELECT RAISE(ABORT, 'no'); END"},
		func(folder string) (string, string) { return "sqlite3", filepath.Join(folder, "shop.db") },
	},
}

// service has one connection, which is never replaced.
type service struct {
	t    testing.TB
	conn *sql.Conn
}

func connectSQL(t testing.TB, driver, url string) service {
	db, err := sql.Open(dialects[driver].dsn(url))
	check(t, err)
	conn, err := db.Conn(t.Context())
	check(t, err)
	t.Cleanup(func() { _, _ = conn.Close(), db.Close() })
	return service{t, conn}
}

func (s service) do(statements ...string) {
	s.t.Helper()
	for _, statement := range statements {
		if _, err := s.conn.ExecContext(s.t.Context(), statement); err != nil {
			s.t.Fatalf("%s: %v", statement, err)
		}
	}
}

func (s service) number(query string) (n int) {
	s.t.Helper()
	check(s.t, s.conn.QueryRowContext(s.t.Context(), query).Scan(&n))
	return n
}

const thousand = "(WITH RECURSIVE g (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM g WHERE n < 999) SELECT n FROM g)"

func TestSQLiteRewindsItsTables(t *testing.T) { rewindsTables(t, sqlite.Driver) }

func rewindsTables(t *testing.T, d store.Driver) {
	t.Parallel()
	b, in := open(t, d, clients[d.Name]), dialects[d.Name]
	s := connectSQL(t, d.Name, b.routes[server].URL())
	s.do("CREATE TABLE accounts (id int PRIMARY KEY, name varchar(9) UNIQUE, twice int GENERATED ALWAYS AS (id * 2) STORED)",
		"CREATE TABLE cards (id varchar(9) PRIMARY KEY, t int, FOREIGN KEY (t) REFERENCES accounts (id) ON DELETE CASCADE)",
		"CREATE TABLE large (id int PRIMARY KEY, t text, doc json, at timestamp DEFAULT CURRENT_TIMESTAMP, raw "+in.bytes+")",
		"CREATE TABLE no_key (word text, rate float DEFAULT 0.123456789, raw "+in.bytes+")",
		"CREATE TABLE entries (id "+in.serial+", n int)",
		"INSERT INTO accounts (id, name) VALUES (1, 'ann'), (2, 'ben')", "INSERT INTO cards VALUES ('a', 1), ('b', 2)",
		`INSERT INTO large (id, t, doc) SELECT n, 'é', '{"a": 1}' FROM `+thousand+" AS g",
		"INSERT INTO no_key (word) VALUES ('twin'), ('twin'), (NULL)")
	s.do(in.setup...)
	b.changes(t)
	saved := b.checkpoint(t)
	request := func() []string {
		s.do("DELETE FROM accounts WHERE id = 1", "UPDATE accounts SET name = 'ann'", "UPDATE cards SET id = 'B'",
			"UPDATE large SET t = 'x' WHERE id < 2", "UPDATE large SET id = -1 WHERE id = 1", "DELETE FROM large WHERE id = 7",
			"DELETE FROM no_key WHERE word IS NULL", "INSERT INTO no_key (word) VALUES ('twin'), ('TWIN'), ('é')",
			"CREATE TABLE IF NOT EXISTS late (id int PRIMARY KEY)", "INSERT INTO late VALUES (1)")
		return b.changes(t)
	}
	first, lastID := request(), 0
	repeat := func(when string) {
		t.Helper()
		b.rewind(t, saved)
		if n := s.number("SELECT count(*) FROM no_key") + s.number("SELECT count(*) FROM entries"); n != 3 {
			t.Fatalf("%s: %d rows, want 3", when, n)
		}
		if diff := cmp.Diff(first, request()); diff != "" {
			t.Fatalf("%s, the request has other changes:\n%s", when, diff)
		}
		s.do("INSERT INTO entries (n) VALUES (1)")
		id := s.number("SELECT id FROM entries")
		if _, refused := s.conn.ExecContext(t.Context(), "DELETE FROM entries"); id <= lastID || refused == nil {
			t.Fatalf("%s: the id %d follows %d, and the trigger says %v", when, id, lastID, refused)
		}
		lastID = id
		if numberer, numbers := saved.(store.Numberer); numbers {
			all, err := numberer.Sequences(t.Context())
			check(t, err)
			want := []store.Sequence{{Last: int64(id), Columns: []string{"entries.id"}}}
			if diff := cmp.Diff(want, slices.Collect(maps.Values(all))); diff != "" {
				t.Fatalf("%s, the sequences differ:\n%s", when, diff)
			}
		}
	}
	repeat("at first")
	repeat("again")

	check(t, b.recorder.Remove(t.Context()))
	check(t, b.recorder.Close(t.Context()))
	s.do("DELETE FROM large WHERE id > 5")
	var err error
	b.recorder, err = capture.Open(t.Context(), &b.set, false)
	check(t, err)
	repeat("with a new capture")

	s.do("BEGIN", "INSERT INTO entries (n) VALUES (2)")
	if _, err := saved.Rewind(t.Context()); err == nil || !strings.Contains(err.Error(), store.OpenTransaction) {
		t.Errorf("beside an open transaction: %v", err)
	}
	s.do("COMMIT")
	repeat("after a late commit")

	if killer, can := b.store().(store.Killer); can {
		s.do("VACUUM FULL")
		check(t, killer.Kill())
		check(t, killer.Restart(t.Context()))
		s = connectSQL(t, d.Name, b.routes[server].URL())
		repeat("after a crash")
	}
}
