package testbed

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/process"
	"github.com/idemstorm/idemstorm/harness/target"
)

// counted is a target file whose commands write their names to a file.
const counted = `
start: {command: [unused], env: {PATH: "%s:%s", FILES: "{{data_dir}}"}}
request: {path: /orders}
evidence: {executions: "SELECT id, name AS key FROM items"}
schema: {command: [sh, -c, 'echo schema >> ran; sh schema.sh']%s}
seed: {command: [sh, -c, 'echo seed >> ran; echo "{\"users\": [{\"token\": \"{{users}} {{secret}}\"}]}"']}
`

func TestCommandsRunOnceUnlessACopyWouldLackSomething(t *testing.T) {
	const (
		table   = `psql -c "CREATE TABLE items (id serial, name text); INSERT INTO items (name) VALUES ('a')"` + "\n"
		inMySQL = `mariadb --no-defaults -h127.0.0.1 -P$MYSQL_PORT -uidemstorm idemstorm -e "CREATE TABLE items (id serial, name text); INSERT INTO items (name) VALUES ('a')"`
		mysql   = `, MYSQL_PORT: "{{mysql_port}}", MYSQL_PWD: "{{mysql_password}}"`
	)
	server, err := OpenPostgres(t.Context(), PostgresOptions{Fast: true})
	if err == nil {
		err = server.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	for _, c := range []struct {
		name, script, env, option string
		users                     int // of the second testbed; the first has 2, which is the default
		ran, because              string
	}{
		{name: "tables", script: table, ran: "schema seed"},
		{name: "other users", script: table, users: 3, ran: "schema seed seed"},
		{name: "mysql", script: inMySQL, env: mysql, ran: "schema seed"},
		{name: "declared", script: table, option: ", each_time: true"},
		{name: "redis", script: table + "redis-cli -u $R set a 1", env: `, R: "{{redis_url}}"`, because: "Redis"},
		{name: "file", script: table + "touch $FILES/a", because: "data_dir"},
		{name: "address", script: table + `psql -c "COMMENT ON TABLE items IS '$FILES'"`, because: "address"},
		{name: "setting", script: table + `psql -c "ALTER DATABASE $PGDATABASE SET timezone = 'CET'"`, because: "TimeZone"},
		{name: "role", script: table + `psql -c "CREATE ""ROLE reader_$PGDATABASE"`, because: "role reader"}, // last: it stays
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			text := fmt.Sprintf(counted, server.cluster.BinDir(), os.Getenv("PATH"), c.option)
			text = strings.Replace(text, `"{{data_dir}}"`, `"{{data_dir}}"`+c.env, 1)
			for name, content := range map[string]string{"a.yaml": text, "schema.sh": "set -e\n" + c.script} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			described, err := target.Load(filepath.Join(dir, "a.yaml"))
			if err != nil {
				t.Fatal(err)
			}
			waited := ""
			ctx := WithCopies(process.WithWatcher(t.Context(), func(w process.Wait) func() {
				waited = w.For
				return func() {}
			}))
			for _, users := range []int{2, cmp.Or(c.users, 2)} {
				checkFilled(ctx, t, Options{Target: described, Dir: t.TempDir(), Postgres: server, Population: target.UserSpec{Users: users}})
			}
			ran, _ := os.ReadFile(filepath.Join(dir, "ran"))
			if c.ran == "" {
				c.ran = "schema seed schema seed"
			}
			if got := strings.Join(strings.Fields(string(ran)), " "); got != c.ran || !strings.Contains(waited, c.because) {
				t.Errorf("ran %q, and waited for %q; want %q because of %q", got, waited, c.ran, c.because)
			}
		})
	}
}

// checkFilled wants a testbed with its user, and a table whose counter goes on after its one row.
func checkFilled(ctx context.Context, t *testing.T, o Options) {
	t.Helper()
	bed, err := Prepare(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	defer bed.Close(ctx)
	if got, want := bed.Accounts.Users[0].Token, fmt.Sprint(o.Population.Users, " ", bed.addresses.Secret); got != want {
		t.Errorf("the token is %q, want %q", got, want)
	}
	err = bed.execute(ctx)(`INSERT INTO items (name) VALUES ('b');
		CREATE TABLE checked (ids int CHECK (ids = 3)); INSERT INTO checked SELECT sum(id) FROM items`)
	if err != nil {
		t.Error(err)
	}
}
