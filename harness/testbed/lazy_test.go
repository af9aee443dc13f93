//go:build live

package testbed

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
)

func TestPostgreSQLStartsOnlyIfAServiceWithOtherStoresConnectsToIt(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(dir, "idemstorm.yaml")
	must(os.WriteFile(file, []byte("version: 6\nstart: {command: ['true']}\nrequest: {path: /pay}\nstores: {QUEUE_URL: sqs}\n"), 0o600))
	service, err := target.Load(file)
	must(err)
	server, err := OpenPostgres(ctx, PostgresOptions{Fast: true})
	must(err)
	defer func() { must(server.Close()) }()
	b, err := Prepare(ctx, Options{Target: service, Dir: dir, Postgres: server, Lazy: true})
	must(err)
	defer func() { must(b.Close(ctx)) }()
	recorder, err := capture.Open(ctx, b.Attached(), false)
	must(err)
	defer func() { must(recorder.Close(ctx)) }()
	if server.cluster != nil || b.PostgresDSN() != "" {
		t.Fatal("PostgreSQL has started before anybody connected")
	}

	conn, err := pgx.Connect(ctx, b.addresses.Database)
	must(err)
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, "CREATE TABLE payments (n int); INSERT INTO payments VALUES (1)")
	must(err)
	if changes, err := recorder.Read(ctx); err != nil || len(changes) != 1 {
		t.Errorf("its first write was captured as %+v, %v", changes, err)
	}
	guessed := strings.Replace(b.addresses.Database, string(b.lazy.password), "guessed", 1)
	if other, err := pgx.Connect(ctx, guessed); err == nil {
		t.Error("a client with another password was let in", other.Close(ctx))
	}
}
