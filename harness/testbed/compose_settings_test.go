//go:build live

package testbed

import (
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/idemstorm/idemstorm/harness/store"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
)

// withBothServers prepares a project whose Compose file has MySQL, and two servers of PostgreSQL.
func withBothServers(t *testing.T, schema string) (_ *Testbed, told string) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"compose.yaml": {Data: []byte(`services:
  aside: {image: postgres, command: -c default_transaction_isolation=serializable}
  main: {image: postgres, command: -c "default_transaction_isolation=repeatable read" -c fsync=off}
  old: {image: "mariadb:10", command: --transaction-isolation=READ-COMMITTED --collation-server=utf8mb4_bin}`)},
		"idemstorm.yaml": {Data: []byte(`{version: 6, start: {command: [sh]}, request: {path: /},
  stores: {"main:5432": postgres, "old:3306": {kind: mysql, database: shop}}, schema: {sql: "` + schema + `"}}`)},
	})
	of, invalid := target.Load(filepath.Join(dir, "idemstorm.yaml"))
	if err != nil || invalid != nil {
		t.Fatal(err, invalid)
	}
	ctx := WithWarnings(t.Context(), func(line string) { told += line + "\n" })
	b, err := Prepare(ctx, Options{Target: of, Dir: t.TempDir(), Own: &postgres.Options{Fast: true}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.Close(ctx) })
	return b, told
}

func TestEachSQLServerGetsItsOwnSettingsAndSchema(t *testing.T) {
	t.Parallel()
	b, told := withBothServers(t, "CREATE TABLE orders (id serial, body jsonb)")
	mysql := store.Having[*mysqlstore.Store](b.Attached())[0].Server
	for _, c := range []struct{ driver, dsn, query, want string }{
		{"pgx", b.EvidenceDSN(), "SELECT count(*), current_setting('transaction_isolation') FROM orders", "repeatable read"},
		{"mysql", mysql.DSN(mysql.Addr()), "SHOW VARIABLES LIKE 't%isolation'", "READ-COMMITTED"},
		{"mysql", mysql.DSN(mysql.Addr()), "SHOW VARIABLES LIKE 'collation_database'", "utf8mb4_bin"},
	} {
		db, err := sql.Open(c.driver, c.dsn)
		if err != nil {
			t.Fatal(err)
		}
		var got string
		err = errors.Join(db.QueryRow(c.query).Scan(new(string), &got), db.Close())
		if err != nil || got != c.want {
			t.Errorf("%s: got %q, %v", c.query, got, err)
		}
	}
	if !strings.Contains(told, "lacks these settings of main in compose.yaml: fsync\n") {
		t.Errorf("the user was told:\n%s", told)
	}
	if _, err := store.As[store.Dumper](b.SQLStore()).Dump(t.Context()); err != nil {
		t.Errorf("the next testbed cannot take a copy: %v", err)
	}
}
