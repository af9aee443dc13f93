//go:build live

package endtoend

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
)

// runningStores starts the PostgreSQL and the Redis of a developer, with one order and one key.
func runningStores(t *testing.T) (dotenv string, content func() string) {
	ctx, must := t.Context(), func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	cluster, err := postgres.Start(ctx, postgres.Options{Fast: true})
	must(err)
	t.Cleanup(func() { must(cluster.Stop()) })
	must(cluster.CreateDatabase(ctx, "shop"))
	db, err := pgx.Connect(ctx, cluster.DSN("shop"))
	must(err)
	t.Cleanup(func() { _ = db.Close(ctx) }) // its server ends next
	_, err = db.Exec(ctx, dialledTable+"INSERT INTO orders (idem_key) VALUES ('mine')")
	must(err)

	server, err := redis.New(ctx, filepath.Join(t.TempDir(), "redis.log"))
	must(err)
	must(server.Start(ctx))
	cache := goredis.NewClient(&goredis.Options{Addr: server.Addr()})
	t.Cleanup(func() { must(errors.Join(cache.Close(), server.Kill())) })
	must(cache.Set(ctx, "mine", 1, 0).Err())

	_, port, _ := net.SplitHostPort(server.Addr())
	c := db.Config()
	dotenv = fmt.Sprintf("DB_HOST=127.0.0.1\nDB_PORT=%d\nDB_USER=%s\nDB_PASSWORD=%s\nDB_NAME=shop\nREDIS_HOST=127.0.0.1\nREDIS_PORT=%s\n",
		c.Port, c.User, c.Password, port)
	return dotenv, func() string {
		var rows string
		err := db.QueryRow(ctx, "SELECT coalesce(string_agg(orders::text, ' '), 'none') FROM orders").Scan(&rows)
		keys, failed := cache.Keys(ctx, "*").Result()
		return fmt.Sprint(rows, keys, errors.Join(err, failed))
	}
}

func curlWithMigration(migration string, flags ...string) []string {
	line := []string{"--curl", "curl localhost/orders -H Idempotency-Key:1 -d a=1", "--migrate", migration}
	return slices.Concat(line, flags, []string{"--", "node", "server.js"})
}

func TestADestructiveMigrationLeavesTheDevelopersRunningStoresUnchanged(t *testing.T) {
	t.Parallel()
	const (
		migrate, noFilter = "node server.js migrate", "IDEMSTORM_NO_SECCOMP=1"
		one, both         = `{"dependencies": {"pg": "8"}}`, `{"dependencies": {"pg": "8", "mysql2": "3"}}`
		redirected        = "(DB_HOST in .env): the test sets the variables"
		untouched         = "(1,mine,f)[mine] <nil>"
	)
	dotenv, content := runningStores(t)
	noNamespaces := t.TempDir()
	if err := os.Symlink("/bin/false", filepath.Join(noNamespaces, "nsenter")); err != nil {
		t.Fatal(err)
	}
	noNamespaces = "PATH=" + noNamespaces + ":" + os.Getenv("PATH")
	for _, c := range []struct {
		name, manifest string
		env            []string
		args           []string
		exit           int
		says           string
	}{
		{"sealed", one, nil, curlWithMigration(migrate, "--downloads=false"), 0, "(DB_HOST in .env): a throwaway server answers"},
		{"sealed, two drivers", both, []string{"MISTAKE=1"}, curlWithMigration(migrate, "--downloads=false"), 1, "will show the kind"},
		{"unsealed", one, nil, curlWithMigration(migrate, "--sealed=false"), 0, redirected},
		{"no namespaces", one, []string{noNamespaces}, curlWithMigration(migrate, "--downloads=false"), 0, redirected},
		{"no filter", one, []string{noFilter}, curlWithMigration(migrate, "--unguarded"), 0, redirected},
		{"no filter, two drivers, a file without the seal", both, []string{noFilter, "MISTAKE=1"}, []string{"open.yaml", "--unguarded"}, 1, "connects to PostgreSQL at"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := partsProject(t, map[string]string{".env": dotenv, "package.json": c.manifest, "open.yaml": ordersFile + ordersReset + "sealed: false"})
			env := append(slices.Clone(c.env), "TMPDIR="+newBelongings(t).temp)
			output, exit := runIn(t, dir, env, append([]string{"test", "--only", "explore", "--time", "1h"}, c.args...)...)
			if t.Log(output); exit != c.exit || !strings.Contains(output, c.says) {
				t.Errorf("got exit code %d, want %d and %q", exit, c.exit, c.says)
			}
			if got := content(); got != untouched {
				t.Errorf("the developer's stores hold %s", got)
			}
		})
	}
	// The control: by itself, the migration empties both.
	alone := exec.CommandContext(t.Context(), "node", "server.js", "migrate")
	alone.Dir = partsProject(t, map[string]string{".env": dotenv})
	alone.Env = []string{} // the variables of this shell must not lead it elsewhere
	if out, err := alone.CombinedOutput(); err != nil || content() != "none[] <nil>" {
		t.Errorf("the migration has left %s: %v: %s", content(), err, out)
	}
}

func TestAMigrationThroughDockerGetsNoPromiseOfASeal(t *testing.T) {
	t.Parallel()
	addr, reached := ownStore(t, "tcp", "127.0.0.1:0")
	dir := partsProject(t, map[string]string{".env": "DB_URL=postgres://" + addr + "/shop"})
	output, exit := runIn(t, dir, nil, append([]string{"test"}, curlWithMigration("./docker migrate")...)...)
	if reached() || exit != verdict.ExitUsage || strings.Contains(output, "answers there") || !strings.Contains(output, "--unguarded") {
		t.Errorf("exit code %d: %s", exit, output)
	}
}

func TestWithoutAFilterNoCommandRunsBeforeTheUserAgrees(t *testing.T) {
	t.Parallel()
	dir := partsProject(t, nil)
	output, exit := runIn(t, dir, []string{"IDEMSTORM_NO_SECCOMP=1"}, append([]string{"test"}, curlWithMigration("touch ran")...)...)
	if exit != verdict.ExitUsage || !strings.Contains(output, "changes your own data") || !strings.Contains(output, "--unguarded") {
		t.Errorf("exit code %d: %s", exit, output)
	}
	for _, name := range []string{"ran", "idemstorm.yaml"} { // a saved file would run without the question
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			t.Errorf("%s exists", name)
		}
	}
}

func partsProject(t *testing.T, files map[string]string) (dir string) {
	dir = t.TempDir()
	if out, err := exec.Command("cp", "testdata/parts/server.js", postgresClient, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
