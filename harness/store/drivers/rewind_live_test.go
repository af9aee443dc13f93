//go:build live

package drivers

import (
	"errors"
	"strings"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/ncruces/go-sqlite3/driver"

	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
)

// What a rewind does to the messages that wait in a broker is in brokertest.
func (b *bed) aRewindMakesTheSameWriteNew(t *testing.T) {
	for range 2 {
		t.Run("checkpoint", func(t *testing.T) {
			earlier, saved := int(b.written.Add(1))-1, b.checkpoint(t)
			for range 3 {
				b.rewind(t, saved)
				check(t, b.write(t.Context(), b.routes[server].URL(), earlier+1))
				b.expectChanges(t, 1)
			}
			if !b.repeats {
				_ = b.write(t.Context(), b.routes[server].URL(), earlier) // it is refused or ignored
				b.expectChanges(t, 0)
			}
		})
	}
}

func TestPostgreSQLRewindsItsTables(t *testing.T) { rewindsTables(t, pgstore.Driver) }
func TestMySQLRewindsItsTables(t *testing.T)      { rewindsTables(t, mysqlstore.Driver) }

func TestPostgreSQLRewindsFurtherDatabases(t *testing.T) {
	t.Parallel()
	dsn := open(t, pgstore.Driver, client{}).store().(*pgstore.Store).DSN()
	create := func(name string) service {
		connectSQL(t, "postgres", dsn).do("CREATE DATABASE " + name)
		s := connectSQL(t, "postgres", strings.Replace(dsn, "/idemstorm?", "/"+name+"?", 1))
		s.do("CREATE TABLE jobs AS SELECT 1 AS n")
		return s
	}
	early := create("early")
	saved, err := pgstore.At(pgstore.Options{DSN: dsn, Whole: true}).Checkpoint(t.Context())
	check(t, err)
	defer saved.Close(t.Context())
	early.do("UPDATE jobs SET n = 2")
	late := create("late")
	_, err = saved.Rewind(t.Context())
	check(t, err)
	if n, rows := early.number("SELECT n FROM jobs"), late.number("SELECT count(*) FROM jobs"); n != 1 || rows != 0 {
		t.Errorf("the earlier database has the value %d, and the later one %d rows", n, rows)
	}
}

func TestPostgreSQLRewindsRowsWithGeneratedColumns(t *testing.T) {
	t.Parallel()
	s := open(t, pgstore.Driver, client{}).store().(*pgstore.Store)
	db := connectSQL(t, "postgres", s.DSN())
	kind := "STORED" // make stores also runs this on a server that has virtual ones
	if db.number("SELECT current_setting('server_version_num')::int") >= 180_000 {
		kind = "VIRTUAL"
	}
	db.do("CREATE TABLE fees (cents int, twice int GENERATED ALWAYS AS (2 * cents) " + kind + "); INSERT INTO fees VALUES (1), (2)")
	saved, err := s.Checkpoint(t.Context())
	check(t, err)
	db.do("INSERT INTO fees VALUES (10); UPDATE fees SET cents = 20 WHERE cents = 2")
	_, err = saved.Rewind(t.Context())
	check(t, errors.Join(err, saved.Close(t.Context())))
	if sum := db.number("SELECT sum(twice) FROM fees"); sum != 6 {
		t.Errorf("the sum is %d after a rewind", sum)
	}
}

func TestPostgreSQLRewindsAnAppendOnlyTable(t *testing.T) {
	t.Parallel()
	s := open(t, pgstore.Driver, client{}).store().(*pgstore.Store)
	db := connectSQL(t, "postgres", s.DSN())
	db.do(`CREATE TABLE entries AS SELECT 1 AS n;
		CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''append only''; END';
		CREATE TRIGGER keep BEFORE UPDATE OR DELETE OR TRUNCATE ON entries EXECUTE FUNCTION refuse();
		CREATE RULE stay AS ON DELETE TO entries DO INSTEAD NOTHING;
		ALTER TABLE entries ENABLE ALWAYS TRIGGER keep, ENABLE ALWAYS RULE stay`)
	saved, err := s.Checkpoint(t.Context())
	check(t, err)
	state, err := saved.(store.Advancer).Advance(t.Context())
	check(t, err)
	db.do("INSERT INTO entries VALUES (2)")
	_, err = saved.Rewind(t.Context())
	check(t, errors.Join(err, saved.Close(t.Context())))
	rewound := db.number("SELECT sum(n) FROM entries")
	db.do("INSERT INTO entries VALUES (4)")
	check(t, s.Reload(t.Context(), state, state))
	reloaded := db.number("SELECT sum(n) FROM entries")
	guards := db.number("SELECT count(*) FROM pg_trigger WHERE tgname = 'keep' AND tgenabled = 'A'")
	if rewound != 1 || reloaded != 1 || guards != 1 {
		t.Errorf("the sum is %d after a rewind and %d after a reload, with %d triggers", rewound, reloaded, guards)
	}
}
