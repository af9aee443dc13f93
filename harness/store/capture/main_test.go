//go:build live

package capture_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	mongostore "github.com/idemstorm/idemstorm/harness/store/mongo"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	"github.com/idemstorm/idemstorm/harness/store/notify"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// The first test that needs a server starts it. No tests run in parallel.
var (
	cluster     *postgres.Cluster
	mysqlServer *mysql.Server
	databases   int
)

func TestMain(m *testing.M) {
	code := m.Run()
	var err error
	if cluster != nil {
		err = cluster.Stop()
	}
	if mysqlServer != nil {
		err = errors.Join(err, mysqlServer.Stop())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func newName() string {
	databases++
	return fmt.Sprint("test", databases)
}

func newPostgres(t testing.TB) (dsn string) {
	if cluster == nil {
		started, err := postgres.Start(context.Background(),
			postgres.Options{Fast: true, Settings: map[string]string{"autovacuum": "off"}})
		check(t, err)
		cluster = started
	}
	name := newName()
	check(t, cluster.CreateDatabase(t.Context(), name))
	return cluster.DSN(name)
}

func newMySQL(t testing.TB) (dsn string) {
	if mysqlServer == nil {
		started, err := mysql.StartFrom(context.Background(), "", filepath.Join(t.TempDir(), "mysql.log"), mysql.Name)
		check(t, err)
		mysqlServer = started
	}
	name := newName()
	check(t, mysqlServer.Execute(t.Context(), "CREATE DATABASE "+name+" CHARACTER SET utf8mb4"))
	return evidence.MySQL + strings.Replace(mysqlServer.DSN(mysqlServer.Addr()), "/"+mysql.Name, "/"+name, 1)
}

// session is one connection of a service.
type session struct {
	t    testing.TB
	dsn  string
	conn *sql.Conn
}

func connect(t testing.TB, dsn string) session {
	driver := "pgx"
	address, isMySQL := strings.CutPrefix(dsn, evidence.MySQL)
	if isMySQL {
		driver = "mysql"
	}
	db, err := sql.Open(driver, address)
	check(t, err)
	conn, err := db.Conn(t.Context())
	check(t, err)
	t.Cleanup(func() { _, _ = conn.Close(), db.Close() }) // the test may have killed the server
	return session{t, dsn, conn}
}

func (s session) do(sql string) session {
	s.t.Helper()
	_, err := s.conn.ExecContext(s.t.Context(), sql)
	check(s.t, err)
	return s
}

func (s session) number(sql string) (n int) {
	s.t.Helper()
	check(s.t, s.conn.QueryRowContext(s.t.Context(), sql).Scan(&n))
	return n
}

func (s session) record() recorder {
	s.t.Helper()
	return record(s.t, setup{Stores: evidence.Stores{SQL: s.dsn}})
}

type recorder struct {
	*capture.Recorder
	sql *store.Named
	t   testing.TB
}

func (r recorder) read() []effect.Change {
	r.t.Helper()
	changes, err := r.Read(r.t.Context())
	check(r.t, err)
	return changes
}

// expect reads, and compares with lines of the form "table[row] old > new", sorted by table and row.
func (r recorder) expect(want ...string) []effect.Change {
	r.t.Helper()
	changes := r.read()
	_, err := json.Marshal(changes)
	check(r.t, err)
	slices.SortStableFunc(changes, func(a, b effect.Change) int {
		return strings.Compare(a.Table+" "+a.Row, b.Table+" "+b.Row)
	})
	var got []string
	for _, c := range changes {
		line := fmt.Sprintf("%s[%s] %s > %s", c.Table, c.Row, string(c.Old), string(c.New))
		if c.Expires {
			line += " expires"
		}
		got = append(got, strings.Join(strings.Fields(line), " "))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		r.t.Errorf("changes (-want +got):\n%s", diff)
	}
	return changes
}

func (r recorder) expectError(part string) {
	r.t.Helper()
	if _, err := r.Read(r.t.Context()); err == nil || !strings.Contains(err.Error(), part) {
		r.t.Errorf("Read returned the error %v, want one with %q", err, part)
	}
}

// setup says which servers a test captures.
type setup struct {
	Stores   evidence.Stores
	ReadOnly bool
	Notifies *notify.Uses
}

func record(t testing.TB, o setup) recorder {
	t.Helper()
	var set store.Set
	attach := func(s store.Store) *store.Named {
		n, err := set.Attach(t.Context(), store.Driver{}.Running(s), store.Spec{Name: fmt.Sprint(len(set.All()))})
		check(t, err)
		return n
	}
	var sql *store.Named
	if dsn, isMySQL := strings.CutPrefix(o.Stores.SQL, evidence.MySQL); isMySQL {
		sql = attach(mysqlstore.At(dsn))
	} else if dsn != "" {
		sql = attach(pgstore.At(pgstore.Options{DSN: dsn, Whole: o.Stores.Server, Notifies: o.Notifies}))
	}
	if o.Stores.Redis != "" {
		attach(redisstore.At(o.Stores.Redis))
	}
	for _, url := range o.Stores.Mongo {
		s, err := mongostore.Driver.Join(t.Context(), store.Spec{}, url)
		check(t, err)
		attach(s)
	}
	r, err := capture.Open(t.Context(), &set, o.ReadOnly)
	check(t, err)
	t.Cleanup(func() { check(t, errors.Join(r.Close(context.Background()), set.Close(context.Background()))) })
	return recorder{r, sql, t}
}
