//go:build live

package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/target"
)

// Explorations that share a server start at the same time, and each needs the same roles.
func TestTestbedsOnOneServerCreateTheSameRolesAtTheSameTime(t *testing.T) {
	server, err := OpenPostgres(t.Context(), PostgresOptions{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	})
	var beds []*Testbed
	for range 4 {
		database, err := server.NewDatabase(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		beds = append(beds, &Testbed{options: Options{Database: &database, Ordered: true}})
	}
	for _, actor := range []int{1, companionActor, usualActors + 1} {
		var group errgroup.Group
		for _, bed := range beds {
			group.Go(func() error {
				proxy, dsn, err := bed.OpenPath(t.Context(), actor)
				if err != nil {
					return err
				}
				defer proxy.Close()
				conn, err := pgx.Connect(t.Context(), dsn)
				if err != nil {
					return err
				}
				defer conn.Close(t.Context())
				var got string
				err = conn.QueryRow(t.Context(), "SHOW deadlock_timeout").Scan(&got)
				if want := fmt.Sprint(2*actor-1, "s"); err == nil && got != want {
					return fmt.Errorf("deadlock_timeout is %s, want %s", got, want)
				}
				return err
			})
		}
		if err := group.Wait(); err != nil {
			t.Fatalf("actor %d: %v", actor, err)
		}
	}
}

// A service that runs already has users too: the command gets the number of users and the URL of the database.
func TestSeedCreatesTheUsersOfARunningService(t *testing.T) {
	described, err := target.Parse("orders.yaml", []byte(`
name: orders
url: [http://127.0.0.1:1]
database: {url: "postgres://reader@127.0.0.1:1/shop"}
seed: {command: [sh, -c, 'printf "{\"users\": [{\"token\": \"{{users}}\"}, {\"token\": \"$DATABASE_URL\"}]}"']}
auth: {Authorization: "Bearer {{token}}"}
request: {path: /orders}
evidence: {executions: "SELECT id, key FROM orders"}
`))
	if err != nil {
		t.Fatal(err)
	}
	bed, err := Prepare(t.Context(), Options{Target: described, Dir: t.TempDir(), Population: target.UserSpec{Users: 2}})
	if err != nil {
		t.Fatal(err)
	}
	defer bed.Close(t.Context())
	for i, want := range []string{"Bearer 2", "Bearer postgres://reader@127.0.0.1:1/shop"} {
		if user := bed.Accounts.Users[i]; user.ID != int64(i+1) || user.Headers["Authorization"] != want {
			t.Errorf("user %d: %+v", i+1, user)
		}
	}
}

// Job queues create their own tables when a process starts, and two that do so at once may deadlock. The first process
// starts alone, so its exit is final.
func TestAProcessThatExitsBesideAnotherIsStartedOnceMore(t *testing.T) {
	server, err := OpenPostgres(t.Context(), PostgresOptions{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	for script, starts := range map[string]bool{"mkdir first || ! mkdir second || exit 1": true, "mkdir first && exit 1": false} {
		const file = `
version: 6
start: {command: [sh, -c, "%s; exec python3 -m http.server --bind 127.0.0.1 $PORT"], replicas: 3, dir: %s}
schema: {sql: CREATE TABLE orders (id int)}
request: {path: /orders}`
		service, err := target.Parse("idemstorm.yaml", fmt.Appendf(nil, file, script, t.TempDir()))
		if err != nil {
			t.Fatal(err)
		}
		bed, err := Open(t.Context(), Options{Target: service, Dir: t.TempDir(), Postgres: server})
		if err == nil {
			err = bed.Close(t.Context())
		}
		if (err == nil) != starts {
			t.Errorf("%s: %v", script, err)
		}
	}
}

func TestAFileThatARequestWritesIsNoticed(t *testing.T) {
	b, later := &Testbed{addresses: target.Addresses{DataDir: t.TempDir()}}, time.Now().Add(time.Hour)
	file := filepath.Join(b.addresses.DataDir, "orders.db")
	if err := os.WriteFile(file, nil, 0o600); err != nil || b.FilesChangedSince(later) {
		t.Fatalf("a file from the start counts: %v", err)
	}
	if err := os.Chtimes(file, later, later); err != nil || !b.FilesChangedSince(later) {
		t.Errorf("a later change does not count: %v", err)
	}
}

func TestTheEndOfAServerEndsItsContext(t *testing.T) {
	server, err := OpenPostgres(t.Context(), PostgresOptions{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	shared, errShared := server.NewDatabase(t.Context())
	own, errOwn := StartOwnDatabase(t.Context(), server.own, "")
	defer own.Drop(t.Context())
	if err := errors.Join(errShared, errOwn); err != nil {
		t.Fatal(err)
	}
	for _, database := range []Database{shared, own} {
		running, stop := database.WhileRunning(t.Context())
		defer stop()
		if err := errors.Join(running.Err(), database.Cluster.Kill()); err != nil {
			t.Fatal(err)
		}
		if <-running.Done(); !errors.Is(context.Cause(running), ErrUnreachable) {
			t.Errorf("it ends with %v", context.Cause(running))
		}
	}
}
