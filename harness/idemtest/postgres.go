package idemtest

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// PostgresVariable is an environment variable with the connection string of a PostgreSQL server. If it is set, Postgres creates its databases there,
// and not on a throwaway server. It is meant for CI jobs that provide a server.
const PostgresVariable = "IDEMTEST_POSTGRES"

// Postgres creates an empty PostgreSQL database for the test, and returns its URL. The database is dropped when the test and its subtests have ended,
// even if clients are still connected. Tests may be parallel.
//
// The server starts once for each test binary, in about a second, from the machine's PostgreSQL programs or downloaded ones. If there are none, the
// test fails, and the message says what to install. The server listens on the loopback interface, does not run as root, and stops with the test
// binary, even if that is killed. It writes commits to disk like a production server (fsync is on).
func Postgres(t testing.TB) (dsn string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), postgresWithin)
	defer cancel()
	dsn, drop, err := newDatabase(ctx)
	if err != nil {
		t.Fatalf("idemtest: %v", err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), postgresWithin)
		defer cancel()
		if err := drop(ctx); err != nil {
			t.Errorf("idemtest: %v", err)
		}
	})
	return dsn
}

// postgresWithin bounds the start of a server, with the download, and the creation of a database.
const postgresWithin = 5 * time.Minute

// throwaway is the server of this test binary.
var throwaway struct {
	sync.Mutex
	cluster *postgres.Cluster // nil before the first use
	made    int               // databases
}

// Stop stops the server that Postgres has started, if any. The next call of Postgres starts another one. A TestMain that looks for leaked goroutines
// needs Stop; otherwise the server stops with the test binary.
func Stop() error {
	throwaway.Lock()
	defer throwaway.Unlock()
	if throwaway.cluster == nil {
		return nil
	}
	cluster := throwaway.cluster
	throwaway.cluster = nil
	return cluster.Stop()
}

func newDatabase(ctx context.Context) (dsn string, drop func(context.Context) error, err error) {
	if given := os.Getenv(PostgresVariable); given != "" {
		database, err := postgres.CreateOnServer(ctx, given)
		if err != nil {
			return "", nil, fmt.Errorf("%s: %w", PostgresVariable, err)
		}
		return database.DSN(), database.Close, nil
	}
	cluster, name, err := server(ctx)
	if err != nil {
		return "", nil, err
	}
	if err := cluster.CreateDatabase(ctx, name); err != nil {
		return "", nil, err
	}
	return cluster.DSN(name), func(ctx context.Context) error { return cluster.DropDatabase(ctx, name) }, nil
}

// connections are enough for many parallel tests, each with a pool.
const connections = "500"

// server starts the server once, and returns a new database name.
func server(ctx context.Context) (cluster *postgres.Cluster, database string, err error) {
	throwaway.Lock()
	defer throwaway.Unlock()
	if throwaway.cluster == nil {
		// The server outlives the test's context: Start uses that only while it waits.
		cluster, err := postgres.Start(ctx, postgres.Options{Settings: map[string]string{"max_connections": connections}})
		if err != nil {
			return nil, "", fmt.Errorf("start a throwaway PostgreSQL: %w", err)
		}
		throwaway.cluster = cluster
	}
	throwaway.made++
	return throwaway.cluster, fmt.Sprintf("idemtest_%d", throwaway.made), nil
}
