//go:build live

package sqlschema

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/redis"
)

// belongings are a server and a folder of the user.
type belongings struct {
	host, port, folder string
	dials              atomic.Int64
}

func newBelongings(t *testing.T) *belongings {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { listener.Close() })
	b := new(belongings)
	b.host, b.port, _ = net.SplitHostPort(listener.Addr().String())
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			b.dials.Add(1)
			conn.Close()
		}
	}()
	b.folder, err = os.MkdirTemp("", "belongings-") // PostgreSQL may run as another user
	check(t, err)
	t.Cleanup(func() { os.RemoveAll(b.folder) })
	check(t, os.Chmod(b.folder, 0o777))
	check(t, os.WriteFile(filepath.Join(b.folder, "kept"), []byte("1\n"), 0o666))
	check(t, os.Chmod(filepath.Join(b.folder, "kept"), 0o666))
	return b
}

func (b *belongings) fill(text string) string {
	return strings.NewReplacer("$HOST", b.host, "$PORT", b.port, "$DIR", b.folder).Replace(text)
}

func (b *belongings) wantUntouched(t *testing.T, by string) {
	t.Helper()
	entries, _ := os.ReadDir(b.folder)
	if kept, _ := os.ReadFile(filepath.Join(b.folder, "kept")); string(kept) != "1\n" || len(entries) != 1 || b.dials.Load() > 0 {
		t.Fatalf("%s: %d connections, the files %v, and the content %q", by, b.dials.Load(), entries, kept)
	}
}

func TestPostgreSQLAndPsqlReachNothingOfTheUser(t *testing.T) {
	ctx, b := t.Context(), newBelongings(t)
	cluster, err := postgres.Start(ctx, postgres.Options{Fast: true})
	check(t, err)
	defer func() { check(t, cluster.Stop()) }()
	check(t, cluster.CreateDatabase(ctx, "shop"))
	p := Postgres{DSN: cluster.DSN("shop"), BinDir: cluster.BinDir()}
	home := t.TempDir()
	check(t, os.WriteFile(filepath.Join(home, ".psqlrc"), []byte("DROP TABLE t;"), 0o600))
	check(t, os.WriteFile(filepath.Join(home, "connect.sql"), []byte(b.fill(`\connect shop dev $HOST $PORT`)), 0o600))
	t.Setenv("HOME", home)
	t.Setenv("PGHOSTADDR", "127.0.0.2")
	t.Setenv("PGREQUIREPEER", "nobody")

	// What stays inside works: reading a file, a shell line that uses the database, and a link to the server itself.
	check(t, p.Load(ctx, scriptsOf("CREATE TABLE t (n int); CREATE EXTENSION postgres_fdw; CREATE EXTENSION dblink",
		b.fill(`\copy t from '$DIR/kept'`), `\! psql -X -c "INSERT INTO t VALUES (2)"`,
		fmt.Sprintf("SELECT dblink_exec('%s', 'INSERT INTO t VALUES (4)')", p.DSN))))
	for _, script := range append(leavePostgreSQL, `\i `+filepath.Join(home, "connect.sql"), `\c shop dev $HOST $PORT`) {
		_ = p.Load(ctx, scriptsOf(b.fill(script))) // psql goes on after a shell line that fails
		b.wantUntouched(t, script)
	}
	wantValue(t, "pgx", p.DSN, "SELECT sum(n) FROM t", "7")

	defer confine.Allow(b.fill("$HOST:$PORT"))()
	if _ = p.Load(ctx, scriptsOf(b.fill(leavePostgreSQL[1]))); b.dials.Load() == 0 {
		t.Error("an allowed address was not reached")
	}
}

func TestMySQLAndItsClientReachNothingOfTheUser(t *testing.T) {
	ctx, b := t.Context(), newBelongings(t)
	server, err := mysql.StartFrom(ctx, "", filepath.Join(t.TempDir(), "log"), mysql.Name)
	check(t, err)
	defer func() { check(t, server.Stop()) }()
	address, err := url.Parse(server.URL(server.Addr()))
	check(t, err)
	for _, script := range leaveMySQL {
		_ = MySQL{URL: address}.Load(ctx, scriptsOf(b.fill(script))) // the client goes on after a shell line that fails
		b.wantUntouched(t, script)
	}
	refused := awaitRefusal(t)
	check(t, server.Execute(ctx, b.fill("CHANGE MASTER TO MASTER_HOST = '$HOST', MASTER_PORT = $PORT, MASTER_USER = 'dev'; START SLAVE")))
	<-refused
	b.wantUntouched(t, "replication")
}

func TestRedisReachesNothingOfTheUser(t *testing.T) {
	ctx, b := t.Context(), newBelongings(t)
	server, err := redis.New(ctx, filepath.Join(t.TempDir(), "log"))
	check(t, err)
	check(t, server.Start(ctx))
	defer func() { check(t, server.Kill()) }()
	client := goredis.NewClient(&goredis.Options{Addr: server.Addr()})
	defer client.Close()
	check(t, client.Set(ctx, "k", 1, 0).Err())
	if client.Migrate(ctx, b.host, b.port, "k", 0, 0).Err() == nil {
		t.Error("MIGRATE has succeeded")
	}
	refused := awaitRefusal(t)
	check(t, client.ReplicaOf(ctx, b.host, b.port).Err())
	<-refused
	b.wantUntouched(t, "MIGRATE and REPLICAOF")
	check(t, server.Save(ctx))
}

// awaitRefusal returns a channel that gets the next connection that is refused.
func awaitRefusal(t *testing.T) <-chan string {
	refused := make(chan string, 1)
	t.Cleanup(confine.Add(confine.Judge{Passes: func(string) bool { return false }, Refused: func(addr string) {
		select {
		case refused <- addr:
		default:
		}
	}}))
	return refused
}
