//go:build live

package testbed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/target"
)

const tenantsSQL = `CREATE TABLE IF NOT EXISTS orders AS SELECT unnest('{ann,ben}'::text[]) AS tenant;
ALTER TABLE orders ENABLE ROW LEVEL SECURITY;
DROP POLICY IF EXISTS own ON orders;
CREATE POLICY own ON orders USING (tenant = 'ann');
`

// countingService notes at each start how many orders it can see.
const countingService = `set -e
psql -q -v ON_ERROR_STOP=1 -f start.sql
psql -At -c 'SELECT count(*) FROM orders' >> seen
exec node -e 'require("net").createServer().listen(process.env.PORT, "127.0.0.1")'`

func TestForcedRowLevelSecurityAppliesToTheService(t *testing.T) {
	const forced = tenantsSQL + "ALTER TABLE orders FORCE ROW LEVEL SECURITY;\n"
	server, err := OpenPostgres(t.Context(), PostgresOptions{Fast: true})
	if err == nil {
		err = server.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	for _, c := range []struct {
		name, schema, start, option string
		version                     int
		seen                        string
	}{
		{"by the schema", forced + "CREATE EXTENSION pageinspect; CREATE ROLE shop;", "SET ROLE shop", "", 6, "1"},
		{"by the service", "SELECT 1", "CREATE EXTENSION IF NOT EXISTS pageinspect;" + forced, "", 6, "2 1"},
		{"not forced", tenantsSQL, "CREATE EXTENSION pageinspect", "", 6, "2"},
		{"declared", forced, "", ", superuser: true", 6, "2"},
		{"version 1", forced, "", "", 1, "1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			file := fmt.Sprintf("version: %d\nsealed: false\nrequest: {path: /orders}\nschema: {file: schema.sql}\n"+
				"start: {command: [sh, service.sh], env: {PATH: %q}%s}", c.version, server.cluster.BinDir()+":"+os.Getenv("PATH"), c.option)
			for name, text := range map[string]string{"a.yaml": file, "schema.sql": c.schema, "start.sql": c.start, "service.sh": countingService} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			described, err := target.Load(filepath.Join(dir, "a.yaml"))
			if err != nil {
				t.Fatal(err)
			}
			b, err := Open(t.Context(), Options{Target: described, Dir: dir, Postgres: server, Replicas: 1, Ordered: true})
			if err != nil {
				t.Fatal(err)
			}
			defer b.Close(t.Context())
			if seen, _ := os.ReadFile(filepath.Join(dir, "seen")); strings.Join(strings.Fields(string(seen)), " ") != c.seen {
				t.Errorf("its starts saw %q orders, want %s", seen, c.seen)
			}
		})
	}
}
