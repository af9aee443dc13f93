//go:build live

package capture_test

import (
	"net/url"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

func TestPostgresCapturesEveryKindOfTableAndWrite(t *testing.T) {
	db := connect(t, newPostgres(t)).do(`CREATE SCHEMA "S"; CREATE UNLOGGED TABLE "S"."Odd Name" (t int);
		CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (a int REFERENCES a ON DELETE CASCADE);
		CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
		INSERT INTO a VALUES (1); INSERT INTO b VALUES (1); INSERT INTO p VALUES (1); INSERT INTO "S"."Odd Name" VALUES (1)`)
	r := db.record()
	db.do(`DELETE FROM a`).do(`CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2); UPDATE p SET id = 2`)
	c := r.expect(`a[1] {"id":1} >`, `b[] {"a":1} >`, `p[1] {"id":1} >`, `p[2] > {"id":2}`)
	if len(c) == 4 && (c[0].Tx != c[1].Tx || c[1].Tx == c[2].Tx) {
		t.Errorf("Tx does not tell the transactions apart: %+v", c)
	}
	db.do(`BEGIN; TRUNCATE p, "S"."Odd Name"`)
	r.expect()
	db.do(`COMMIT`)
	r.expect(`S.Odd Name[] {"t":1} >`, `p[2] {"id":2} >`)
	db.do(`SET session_replication_role = replica; ALTER TABLE a DISABLE TRIGGER ALL; INSERT INTO a VALUES (2);
		CREATE TABLE brief (n int); INSERT INTO brief VALUES (1); DROP TABLE brief; CREATE TEMP TABLE own AS SELECT 1`)
	r.expect(`a[2] > {"id":2}`, `brief[] > {"n":1}`)
	if got, err := r.TablesOf(t.Context(), r.sql, `SELECT FROM p, "S"."Odd Name"`); !slices.Equal(got, []string{"S.Odd Name", "p"}) {
		t.Errorf("the query reads %q (%v)", got, err)
	}
	check(t, r.Remove(t.Context()))
	if n := db.do(`CREATE TABLE late ()`).number(`SELECT count(*) FROM pg_trigger WHERE NOT tgisinternal AND tgenabled <> 'D'`); n != 0 {
		t.Errorf("%d triggers work after Remove", n)
	}
	db.do(`RESET ALL; ALTER TABLE a ENABLE TRIGGER ALL; DELETE FROM a`)
}

// newRole returns a role without privileges, and its address.
func newRole(db session) (name, dsn string) {
	name = newName()
	db.do(`CREATE ROLE ` + name + ` LOGIN PASSWORD 'test'`)
	address, err := url.Parse(db.dsn)
	check(db.t, err)
	address.User = url.UserPassword(name, "test")
	return name, address.String()
}

func TestPostgresValuesDoNotDependOnTheSession(t *testing.T) {
	db := connect(t, newPostgres(t)).do(`GRANT ALL ON SCHEMA public TO public`)
	_, dsn := newRole(db)
	r := db.record()
	connect(t, dsn).do(`SET search_path = ''; SET timezone = 'Asia/Tokyo'; SET bytea_output = escape;
		SET extra_float_digits = -9; CREATE TABLE public.a (j json, new timestamptz, b bytea, f float8, m money, n numeric);
		INSERT INTO public.a VALUES ('["\u0000",1e999999]', '2020-01-01Z', 'a', 0.123456789012, -1234.5, 'NaN')`)
	r.expect(`a[] > {"j":["\u0000",1e999999],"new":"2020-01-01T00:00:00+00:00","b":"\\x61","f":0.123456789012,` +
		`"m":-1234.50,"n":"NaN"}`)
}

func TestPostgresTakesAValueWhoseCastToJSONFails(t *testing.T) {
	db := connect(t, newPostgres(t)).do(`CREATE TYPE shape AS ENUM ('curve');
		CREATE FUNCTION geojson(shape) RETURNS json LANGUAGE plpgsql AS 'BEGIN RAISE ''not supported''; END';
		CREATE CAST (shape AS json) WITH FUNCTION geojson(shape); CREATE TABLE a (id int PRIMARY KEY, area shape, n int)`)
	r := db.record()
	db.do(`INSERT INTO a VALUES (1, 'curve')`).do(`TRUNCATE a`)
	r.expect(`a[1] > {"id":1,"area":"curve","n":null}`, `a[1] {"id":1,"area":"curve","n":null} >`)
}

func TestPostgresOrdersTheWritesOfTriggersOfTheService(t *testing.T) {
	db := connect(t, newPostgres(t)).do(`CREATE TABLE a (id int PRIMARY KEY, n int);
		CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE a SET n = 1; RETURN NULL; END';
		CREATE TRIGGER f AFTER INSERT ON a FOR EACH ROW EXECUTE FUNCTION f()`)
	r := db.record()
	db.do(`INSERT INTO a VALUES (1, 0), (2, 0)`)
	r.expect(`a[1] > {"id":1,"n":0}`, `a[1] {"id":1,"n":0} > {"id":1,"n":1}`,
		`a[2] > {"id":2,"n":0}`, `a[2] {"id":2,"n":0} > {"id":2,"n":1}`)
}

func TestPostgresAddsNoSerializationConflict(t *testing.T) {
	db := connect(t, newPostgres(t)).do(`CREATE TABLE a AS SELECT 0 AS n; CREATE TABLE b AS SELECT 0 AS n`)
	r := db.record()
	db.do(`BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE a SET n = 1`)
	other := connect(t, db.dsn).do(`BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE b SET n = 1`)
	r.expect()
	db.do(`DELETE FROM a; COMMIT`)
	r.expect(`a[] {"n":0} > {"n":1}`, `a[] {"n":1} >`)
	other.do(`DELETE FROM b; COMMIT`)
	r.expect(`b[] {"n":0} > {"n":1}`, `b[] {"n":1} >`)
}

// The role may not create a database, so the run gets a schema beside the tables of the user.
func TestPostgresWithoutASuperuserTouchesOnlyTheSchemaOfTheRun(t *testing.T) {
	admin := connect(t, newPostgres(t)).do(`GRANT ALL ON SCHEMA public TO public;
		DO $$ BEGIN EXECUTE format('GRANT CREATE ON DATABASE %I TO public', current_database()); END $$`)
	_, dsn := newRole(admin)
	user := connect(t, dsn).do(`CREATE TABLE theirs (n int)`)
	own, err := postgres.CreateOnServer(t.Context(), dsn)
	check(t, err)
	db := connect(t, own.DSN())
	r := db.record()
	user.do(`INSERT INTO theirs VALUES (1)`)
	db.do(`CREATE TABLE a (id int PRIMARY KEY); INSERT INTO a VALUES (1)`).do(`BEGIN; INSERT INTO a VALUES (2)`)
	r.expectError("keeps a transaction open")
	db.do(`COMMIT`)
	r.expect(`a[1] > {"id":1}`, `a[2] > {"id":2}`)
	db.do(`DELETE FROM a WHERE id = 1; ALTER TABLE a DISABLE TRIGGER USER`)
	r.expectError("disabled the triggers")
	r.expect(`a[1] {"id":1} >`)
	check(t, own.Close(t.Context()))
	if n := admin.number(`SELECT count(*) FROM pg_namespace WHERE nspname LIKE 'idemstorm%'`); n != 0 {
		t.Errorf("%d schemas stay behind", n)
	}
}

func TestPostgresReadOnlyNeedsOnlySelect(t *testing.T) {
	db := connect(t, newPostgres(t)).do(`CREATE TABLE a (n int); CREATE TABLE hidden (n int)`)
	name, dsn := newRole(db)
	db.do(`GRANT SELECT ON a TO ` + name)
	r := record(t, setup{Stores: evidence.Stores{SQL: dsn}, ReadOnly: true})
	db.do(`BEGIN; INSERT INTO a VALUES (1); INSERT INTO hidden VALUES (1); LOCK a`)
	r.expectError("read the rows of a")
	db.do(`COMMIT`)
	r.expect(`a[] > {"n":1}`)
}

func TestPostgresCaptureIsInvisibleToTheCatalogAndToSnapshots(t *testing.T) {
	db := connect(t, newPostgres(t)).do(`CREATE TABLE a (id int PRIMARY KEY)`)
	before, err := statement.OpenCatalog(t.Context(), db.dsn)
	check(t, err)
	r := db.record()
	saved := checkpointOf(t, pgstore.At(pgstore.Options{DSN: db.dsn}))
	after, err := statement.OpenCatalog(t.Context(), db.dsn)
	check(t, err)
	if diff := cmp.Diff(before, after, cmp.Exporter(func(reflect.Type) bool { return true })); diff != "" {
		t.Errorf("the catalog has changed:\n%s", diff)
	}
	if triggers := after.DeferredTriggers(); len(triggers) > 0 {
		t.Errorf("deferred triggers: %v", triggers)
	}
	db.do(`INSERT INTO a VALUES (1)`)
	if undone, err := saved.Rewind(t.Context()); err != nil || len(undone) != 1 {
		t.Errorf("Rewind returned %v, %v", undone, err)
	}
	r.expect(`a[1] > {"id":1}`)
}

func TestPostgresServerIsFollowedThroughACrashAndAFailover(t *testing.T) {
	ctx := t.Context()
	primary, err := postgres.Start(ctx, postgres.Options{Settings: map[string]string{"fsync": "off"}})
	check(t, err)
	t.Cleanup(func() { check(t, primary.Stop()) })
	front, err := pgwire.Listen(pgwire.Options{Upstream: primary.Addr()})
	check(t, err)
	defer front.Close()
	dsn, err := postgres.ProxyDSN(primary.DSN("postgres"), front.Addr())
	check(t, err)
	r := record(t, setup{Stores: evidence.Stores{SQL: dsn, Server: true}})
	db := connect(t, dsn).do(`CREATE DATABASE other`).do(`CREATE TABLE a AS SELECT 1 AS n`)
	other := connect(t, primary.DSN("other")).do(`CREATE TABLE b (id int GENERATED ALWAYS AS IDENTITY);
		INSERT INTO b DEFAULT VALUES`)
	r.expect(`a[] > {"n":1}`, `other.b[] > {"id":1}`)

	check(t, r.SkipIDs(ctx, []string{"other.b"}))
	other.do(`INSERT INTO b DEFAULT VALUES`)
	db.do(`INSERT INTO a VALUES (2)`)
	check(t, primary.Kill())
	r.expectError("PostgreSQL")
	check(t, primary.Restart(ctx))
	r.expect(`a[] > {"n":2}`, `other.b[] > {"id":5}`)

	// The standby misses a transaction that was read, and gives its id to another one.
	standby, err := primary.StartStandby(ctx, postgres.Asynchronous)
	check(t, err)
	t.Cleanup(func() { check(t, standby.Stop()) })
	check(t, standby.Promote(ctx))
	connect(t, dsn).do(`INSERT INTO a VALUES (3)`)
	r.expect(`a[] > {"n":3}`)
	check(t, primary.Kill())
	front.SetUpstream(standby.Addr())
	connect(t, dsn).do(`INSERT INTO a VALUES (4)`)
	r.expect(`a[] > {"n":4}`)
}
