//go:build live

package sqlschema

import (
	"database/sql"
	"fmt"
	"net/url"
	"os/exec"
	"path/filepath"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

func wantValue(t *testing.T, driver, dsn, query, want string) {
	t.Helper()
	db, err := sql.Open(driver, dsn)
	check(t, err)
	defer db.Close()
	var got string
	if err := db.QueryRow(query).Scan(&got); err != nil || got != want {
		t.Errorf("%s: %q, %v, want %q", query, got, err, want)
	}
}

func TestPostgreSQL(t *testing.T) {
	ctx := t.Context()
	cluster, err := postgres.Start(ctx, postgres.Options{Fast: true})
	check(t, err)
	defer func() { check(t, cluster.Stop()) }()
	count := 0
	empty := func(t *testing.T, binDir string) Postgres {
		count++
		check(t, cluster.CreateDatabase(ctx, fmt.Sprint("d", count)))
		return Postgres{DSN: cluster.DSN(fmt.Sprint("d", count)), BinDir: binDir}
	}
	own := cluster.BinDir()

	t.Run("a dump loads without its roles and its database", func(t *testing.T) {
		source := empty(t, own)
		check(t, source.Load(ctx, scriptsOf(shop)))
		var dumps []string
		for _, args := range [][]string{nil, {"--inserts"}, {"--create", "--clean"}} {
			dump, err := exec.Command(filepath.Join(own, "pg_dump"), append(args, source.DSN)...).Output()
			check(t, err)
			dumps = append(dumps, "SET transaction_timeout = 0;\n"+string(dump))
		}
		check(t, source.Load(ctx, scriptsOf(`DROP OWNED BY shop; DROP OWNED BY "Read Only"; DROP ROLE shop, "Read Only"; CREATE TABLE kept ()`)))
		for _, c := range []struct{ binDir, roles string }{{"", "0"}, {own, "2"}} {
			var p Postgres
			for _, dump := range dumps {
				p = empty(t, c.binDir)
				check(t, p.Load(ctx, scriptsOf(dump, "INSERT INTO orders VALUES ('next')")))
				wantValue(t, "pgx", p.DSN, "SELECT string_agg(id || note, '' ORDER BY id) FROM orders", "1Łódź's;\nALTER TABLE a OWNER TO b;2next")
			}
			wantValue(t, "pgx", p.DSN, "SHOW work_mem", "5MB")
			wantValue(t, "pgx", p.DSN, "SELECT count(*) FROM pg_roles WHERE rolname IN ('shop', 'Read Only')", c.roles)
		}
		wantError(t, empty(t, "").Load(ctx, scriptsOf("\nDROP DATABASE d1;")), "1.sql:2: this statement would change your server")
		wantValue(t, "pgx", source.DSN, "SELECT count(*) FROM kept", "0")
	})

	t.Run("each migration runs once, in a transaction if it can", func(t *testing.T) {
		p := empty(t, own)
		check(t, p.Load(ctx, scriptsOf(
			"CREATE TYPE e AS ENUM ('a'); CREATE TABLE a (v e); LOCK a",
			"INSERT INTO a VALUES ('a'); CREATE INDEX CONCURRENTLY ON a (v);",
			"ALTER TYPE e ADD VALUE 'b'; INSERT INTO a VALUES ('b')",
			"BEGIN; INSERT INTO a VALUES ('a'); COMMIT; VACUUM;",
			`ALTER TABLE a ADD n int DEFAULT 1, OWNER TO other; CREATE POLICY "up to you" ON a TO tenant USING (true);`,
			"-- nothing",
		)))
		wantValue(t, "pgx", p.DSN, "SELECT sum(n) FROM a", "3")
	})

	t.Run("init scripts fill the given database, also the second on a server", func(t *testing.T) {
		for _, scripts := range [][]Script{
			scriptsOf("CREATE USER app PASSWORD 'a'; CREATE DATABASE shop OWNER app;", "\\c shop;\nCREATE TABLE a ();"),
			scriptsOf("\\c postgres\nSELECT 'CREATE DATABASE shop' \\gexec\n\\connect \"shop\" app\nCREATE TABLE a ();"),
			scriptsOf("CREATE USER app; GRANT ALL ON DATABASE shop TO app; SELECT 'CREATE TABLE a ()' \\gexec\n"),
		} {
			p := empty(t, own)
			check(t, p.Load(ctx, scripts))
			wantValue(t, "pgx", p.DSN, "SELECT count(*) FROM a", "0")
			wantValue(t, "pgx", p.DSN, "SELECT count(*) FROM pg_database WHERE datname = 'shop'", "0")
		}
		wantError(t, empty(t, "").Load(ctx, scriptsOf("SELECT 'CREATE DATABASE b' \\gexec")), "would change your server")
	})

	t.Run("migrations for Supabase find its roles and schemas", func(t *testing.T) {
		const ann = "00000000-0000-4000-8000-000000000001"
		scripts := scriptsOf(`CREATE EXTENSION IF NOT EXISTS "pg_graphql" WITH SCHEMA "graphql";
CREATE TABLE orders (id uuid DEFAULT uuid_generate_v4(), owner uuid REFERENCES "auth"."users");
ALTER TABLE orders ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON orders TO authenticated USING (owner = auth.uid());
CREATE POLICY own ON storage.objects USING ((storage.foldername(name))[1] = auth.jwt() ->> 'sub');
ALTER PUBLICATION supabase_realtime ADD TABLE orders;
INSERT INTO auth.users (id, email) VALUES ('` + ann + `', 'ann@example.com');
INSERT INTO orders (owner) VALUES ('` + ann + `'), (NULL);
CREATE FUNCTION seen(who text) RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN
  PERFORM set_config('role', who, true), set_config('request.jwt.claims', '{"sub": "` + ann + `"}', true);
  RETURN (SELECT count(*) FROM orders); END $$;`)
		p := empty(t, own)
		check(t, p.Load(ctx, scripts))
		for role, rows := range map[string]string{"anon": "0", "authenticated": "1", "service_role": "2"} {
			wantValue(t, "pgx", p.DSN, "SELECT seen('"+role+"')", rows)
		}
		check(t, empty(t, own).Load(ctx, scripts))

		p = empty(t, own)
		check(t, p.Load(ctx, scriptsOf("CREATE SCHEMA auth; CREATE TABLE auth.users ();")))
		wantValue(t, "pgx", p.DSN, "SELECT count(*) FROM pg_namespace WHERE nspname IN ('storage', 'extensions')", "0")
	})

	t.Run("an error names file and line", func(t *testing.T) {
		p := empty(t, own)
		for text, want := range map[string]string{
			"-- żżżżżżżżżżżżżżżżżżżż\nCREATE TABLE a (\nb nosuch\n);": `2.sql:3: ERROR: type "nosuch"`,
			"CREATE TABLE a (); LOCK a;\n\nCREATE TABLE a ();":        `2.sql:3: ERROR:  relation "a" already exists`,
			"\\restrict a\n\\set a 1\nSELECT 1/0;":                    "2.sql:3: ERROR:  division by zero",
			"\\connect a\n\\connect b\n":                              "2.sql:2: a second database",
			"\nSELECT 'caf\xe9';":                                     `2.sql:2: ERROR:  invalid byte sequence for encoding "UTF8"`,
		} {
			wantError(t, p.Load(ctx, scriptsOf("", text)), want)
		}
	})

	t.Run("plain SQL needs no psql", func(t *testing.T) {
		t.Setenv("PATH", t.TempDir())
		wantError(t, empty(t, "").Load(ctx, scriptsOf("BEGIN; CREATE TABLE a (); COMMIT;", "\\set a 1")), "2.sql: this SQL needs psql")
	})
}

func TestMySQL(t *testing.T) {
	ctx := t.Context()
	server, err := mysql.StartFrom(ctx, "", filepath.Join(t.TempDir(), "log"), mysql.Name)
	check(t, err)
	defer func() { check(t, server.Stop()) }()
	address, err := url.Parse(server.URL(server.Addr()))
	check(t, err)
	m, dsn := MySQL{URL: address}, server.DSN(server.Addr())

	check(t, m.Load(ctx, scriptsOf(mysqlDump, "CREATE PROCEDURE p() BEGIN DECLARE a int; IF 1 THEN UPDATE orders SET n = n + 1; END IF; END;\nCALL p(); -- end")))
	wantValue(t, "mysql", dsn, "SELECT concat(n, note) FROM orders", "8Łódź")
	wantError(t, m.Load(ctx, scriptsOf(mysqlDump)), "1.sql:8: ERROR 1050")
	wantError(t, m.Load(ctx, scriptsOf("SELECT 1;\n\nDROP TABLE none;")), "1.sql:3: Error 1051")
	wantError(t, m.Load(ctx, scriptsOf("SELECT 1;\nCREATE TABLE a (")), "1.sql:2: Error 1064")

	check(t, m.Load(ctx, scriptsOf(
		"CREATE SCHEMA IF NOT EXISTS `shop` DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;",
		"USE shop;\nCREATE TABLE `shop`.`carts` (k varchar(9));--> statement-breakpoint\nCREATE UNIQUE INDEX k ON carts (k);\n"+
			"--> statement-breakpoint\nINSERT INTO shop.carts VALUES ('a'), ('A');",
	)))
	wantValue(t, "mysql", dsn, "SELECT count(*) FROM carts", "2")

	m.OwnName = true
	check(t, m.Load(ctx, scriptsOf(mysqlDump)))
	wantValue(t, "mysql", dsn, "SELECT n FROM shop.orders", "7")
}
