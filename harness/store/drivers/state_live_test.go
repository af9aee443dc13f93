//go:build live

package drivers

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
)

func (b *bed) anotherStoreTakesAState(t *testing.T) {
	_, isBroker := b.store().(store.Broker)
	if _, restores := b.store().(store.Restorer); restores == isBroker {
		t.Fatal("each store that is no broker must be a store.Restorer")
	}
	if isBroker {
		return
	}
	first := int(b.written.Load()) + 1
	check(t, b.send(t.Context(), server))
	saved := b.checkpoint(t)
	var states []store.State
	for range 3 {
		states = append(states, advance(t, saved))
		check(t, b.send(t.Context(), server))
	}
	b.changes(t)
	d := b.routes[server].To.Driver
	other := restored(t, d, states[1])
	if !d.Service { // whose state has no past calls
		for _, kept := range []int{first, first + 1} {
			_ = other.write(t.Context(), other.routes[server].URL(), kept) // it is refused or ignored
			other.expectChanges(t, 0)
		}
	}
	check(t, other.write(t.Context(), other.routes[server].URL(), first+2))
	other.expectChanges(t, 1)
}

func (b *bed) aRunningStoreLoadsAState(t *testing.T) {
	_, isBroker := b.store().(store.Broker)
	reloader, loads := b.store().(store.Reloader)
	if loads == (isBroker || b.routes[server].To.Driver.Service) {
		t.Fatal("each store that is neither a broker nor a service must be a store.Reloader")
	}
	if !loads {
		return
	}
	saved, err := b.store().(store.Rewinder).Checkpoint(t.Context())
	check(t, err)
	earlier := advance(t, saved)
	check(t, b.send(t.Context(), server))
	later, written := advance(t, saved), int(b.written.Load())
	check(t, saved.Close(t.Context()))
	for wanted, states := range [][]store.State{{earlier, later}, {earlier}} {
		for _, state := range states {
			check(t, reloader.Reload(t.Context(), earlier, state))
		}
		b.changes(t)
		_ = b.write(t.Context(), b.routes[server].URL(), written) // the later state refuses or ignores it
		b.expectChanges(t, wanted)
	}
}

func TestPostgreSQLSavesItsTables(t *testing.T) { savesTables(t, pgstore.Driver) }
func TestMySQLSavesItsTables(t *testing.T)      { savesTables(t, mysqlstore.Driver) }

func TestPostgreSQLSavesWhatItsTriggersDoNotShow(t *testing.T) {
	t.Parallel()
	b := open(t, pgstore.Driver, client{})
	s := connectSQL(t, "postgres", b.routes[server].URL())
	s.do("CREATE TYPE mood AS ENUM ('old')", "CREATE SEQUENCE unused", "SELECT setval('unused', 70, false)")
	var all []string
	for _, table := range []string{"a", "b", "c", "d", "e", "f"} {
		s.do("CREATE TABLE " + table + " AS SELECT generate_series(1, 3) AS n")
		all = append(all, "SELECT * FROM "+table)
	}
	saved := b.checkpoint(t)
	for _, statements := range []string{
		"ALTER TABLE a ADD m mood DEFAULT 'old'",
		"DROP SCHEMA idemstorm_snapshot CASCADE; DELETE FROM a WHERE n = 1",
		"ALTER TYPE mood RENAME VALUE 'old' TO 'new'",
		"DELETE FROM b WHERE n = 1; DELETE FROM idemstorm_snapshot.log",
		"ALTER TABLE c DISABLE TRIGGER ALL; DELETE FROM c WHERE n = 1; ALTER TABLE c ENABLE TRIGGER ALL",
		"TRUNCATE d; INSERT INTO d VALUES (9)",
		"DELETE FROM e WHERE n = 1", "VACUUM FULL e", "DELETE FROM e WHERE n = 2",
		"ALTER TABLE f ADD CHECK (n > 2) NOT VALID; CREATE MATERIALIZED VIEW g AS SELECT sum(n) FROM f",
		"SELECT lo_from_bytea(99999, 'photo')",
		"CREATE TABLE h (n int) PARTITION BY LIST (n); CREATE TABLE h1 PARTITION OF h DEFAULT; INSERT INTO h VALUES (1)",
	} {
		advance(t, saved)
		s.do(statements)
	}
	other := connectSQL(t, "postgres", restored(t, pgstore.Driver, advance(t, saved)).routes[server].URL())
	all = append(all, "TABLE g", "TABLE h", "SELECT nextval('unused'), lo_get(99999)", "SELECT conname FROM pg_constraint WHERE NOT convalidated")
	if diff := cmp.Diff(s.rows(all...), other.rows(all...)); diff != "" {
		t.Errorf("the databases differ:\n%s", diff)
	}
}

// Many test suites make their tables anew for each file.
func TestPostgreSQLLoadsAStateWhoseTablesWereMadeAnew(t *testing.T) {
	t.Parallel()
	const tables = "DROP TABLE IF EXISTS notes; CREATE TABLE notes (id serial PRIMARY KEY, n int)"
	b := open(t, pgstore.Driver, client{})
	s := connectSQL(t, "postgres", b.routes[server].URL())
	s.do(tables, "INSERT INTO notes (n) VALUES (1)")
	saved := b.checkpoint(t)
	first := advance(t, saved)
	s.do(tables, "INSERT INTO notes (n) VALUES (7)")
	next := advance(t, saved)

	running := restored(t, pgstore.Driver, first)
	check(t, running.store().(store.Reloader).Reload(t.Context(), first, next))
	if n := connectSQL(t, "postgres", running.routes[server].URL()).number("SELECT sum(n) FROM notes"); n != 7 {
		t.Errorf("the notes add up to %d, want 7", n)
	}
}

func TestACopyOfPostgreSQLNamesTheSameBrokenConstraint(t *testing.T) {
	t.Parallel()
	b := open(t, pgstore.Driver, client{})
	s := connectSQL(t, "postgres", b.routes[server].URL())
	s.do(`CREATE TABLE "my users" (name text CONSTRAINT z UNIQUE, phone text, email text)`,
		`CREATE UNIQUE INDEX "y, phone" ON "my users" (phone)`, `ALTER TABLE "my users" ADD CONSTRAINT a UNIQUE (email)`,
		`COMMENT ON CONSTRAINT a ON "my users" IS 'the last'`, `CREATE TABLE posts (author text REFERENCES "my users" (name))`,
		`INSERT INTO "my users" VALUES ('ann', '1', 'ann@example.com')`)
	other := connectSQL(t, "postgres", restored(t, pgstore.Driver, advance(t, b.checkpoint(t))).routes[server].URL())
	for values, want := range map[string]string{
		"'ann', '1', 'ann@example.com'": `"z"`,
		"'bob', '1', 'ann@example.com'": `"y, phone"`,
		"'bob', '2', 'ann@example.com'": `"a"`,
	} {
		_, err := other.conn.ExecContext(t.Context(), `INSERT INTO "my users" VALUES (`+values+")")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want the constraint %s", values, err, want)
		}
	}
}

func TestMySQLSavesEachDatabase(t *testing.T) {
	t.Parallel()
	d := mysqlstore.Driver
	d.Start = func(ctx context.Context, spec store.Spec) (store.Store, error) {
		spec.Whole = true
		return mysqlstore.Driver.Start(ctx, spec)
	}
	b := open(t, d, client{})
	saved := b.checkpoint(t)
	connectSQL(t, d.Name, b.routes[server].URL()).do("CREATE DATABASE audit", "CREATE TABLE audit.events AS SELECT 7 AS n",
		"CREATE FUNCTION audit.twice(n int) RETURNS int DETERMINISTIC RETURN 2 * n")
	other := connectSQL(t, d.Name, restored(t, d, advance(t, saved)).routes[server].URL())
	if n := other.number("SELECT audit.twice(n) FROM audit.events"); n != 14 {
		t.Errorf("got %d, want 14", n)
	}
}
