//go:build live

package testbed

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/store"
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

// inSQLite runs its argument in a database of the project.
const inSQLite = `python3 -c 'import sqlite3, sys; sqlite3.connect("own.db").executescript(sys.argv[1])' `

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
	// The sealed network answers at this address, as the first bytes ask. Nobody else can have it.
	held, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer held.Close()
	unnamed := "redis-cli -u redis://" + held.Addr().String()
	for _, c := range []struct {
		name, script, env, option string
		users                     int // of the second testbed; the first has 2, which is the default
		ran, because              string
		sealed                    bool
	}{
		{name: "tables", script: table, ran: "schema seed"},
		{name: "other users", script: table, users: 3, ran: "schema seed seed"},
		{name: "mysql", script: inMySQL, env: mysql, ran: "schema seed"},
		{name: "declared", script: table, option: ", each_time: true"},
		{name: "redis", script: table + "redis-cli -u $R set a 1", env: `, R: "{{redis_url}}"`, because: "Redis"},
		{name: "dialled redis", script: table + unnamed + " set a 1", sealed: true, because: "writes to Redis"},
		{name: "dialled redis that stays empty", script: table + unnamed + " get a", sealed: true, ran: "schema seed"},
		{name: "sqlite", script: table + inSQLite + "'INSERT INTO t VALUES (1)'", sealed: true, because: "writes to own.db"},
		{name: "sqlite that is only read", script: table + inSQLite + "'SELECT * FROM t'", sealed: true, ran: "schema seed"},
		{name: "file", script: table + "touch $FILES/a", because: "data_dir"},
		{name: "address", script: table + `psql -c "COMMENT ON TABLE items IS '$FILES'"`, because: "address"},
		{name: "setting", script: table + `psql -c "ALTER DATABASE $PGDATABASE SET timezone = 'CET'"`, because: "TimeZone"},
		{name: "role", script: table + `psql -c "CREATE ""ROLE reader_$PGDATABASE"`, because: "role reader"}, // last: it stays
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			text := fmt.Sprintf(counted, server.cluster.BinDir(), os.Getenv("PATH"), c.option)
			text = strings.Replace(text, `"{{data_dir}}"`, `"{{data_dir}}"`+c.env, 1)
			if c.sealed {
				text += "sealed: true\nallow: [./ran]\n"
				create := exec.Command("sh", "-c", inSQLite+"'CREATE TABLE t (n)'")
				create.Dir = dir
				if out, err := create.CombinedOutput(); err != nil {
					t.Fatal(err, string(out))
				}
			} else {
				text += "sealed: false\n"
			}
			for name, content := range map[string]string{"a.yaml": text, "ran": "", "schema.sh": "set -e\n" + c.script} {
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

// opaqueStore cannot be copied, and cannot tell whether it has changed.
type opaqueStore struct{ store.Store }

// wholeServer can be copied only with its server.
type wholeServer struct {
	store.Store
	store.Dumper
}

func (wholeServer) DumpsServer() bool { return true }

func TestCommandsRunAgainIfTheyStartAStoreThatNoCopyHolds(t *testing.T) {
	for _, s := range []store.Store{opaqueStore{}, wholeServer{}} {
		var b Testbed
		if _, err := b.attached.Attach(t.Context(), store.Driver{Title: "Other"}.Running(s), store.Spec{}); err != nil {
			t.Fatal(err)
		}
		if _, err := b.takeImage(t.Context(), nil, target.Accounts{}); fmt.Sprint(err) != "it may write to Other" {
			t.Errorf("%T: the copy is refused because %v", s, err)
		}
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
