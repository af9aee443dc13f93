//go:build live

package pgwire_test

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"go.uber.org/goleak"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// cluster is the one database of this package's tests.
var cluster *postgres.Cluster

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	var err error
	cluster, err = postgres.Start(context.Background(), postgres.Options{Fast: true})
	if err != nil {
		fmt.Fprintln(os.Stderr, "these tests need PostgreSQL:", err)
		return 1
	}
	before := goleak.IgnoreCurrent()
	code := m.Run()
	if err := goleak.Find(before); err != nil && code == 0 {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	if err := cluster.Stop(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	return code
}

// bounded is the context of one test, with a time limit.
func bounded(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	t.Cleanup(cancel)
	return ctx
}

func listen(t testing.TB, opts pgwire.Options) *pgwire.Proxy {
	t.Helper()
	if opts.Upstream == "" {
		opts.Upstream = cluster.Addr()
	}
	p, err := pgwire.Listen(opts)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Close(); err != nil {
			t.Error(err)
		}
	})
	return p
}

// config connects to the cluster through addr.
func config(t testing.TB, addr string) *pgx.ConnConfig {
	t.Helper()
	cfg, err := pgx.ParseConfig(cluster.DSN("postgres"))
	if err != nil {
		t.Fatal(err)
	}
	cfg.Host = "127.0.0.1"
	if _, err := fmt.Sscanf(addr, "127.0.0.1:%d", &cfg.Port); err != nil {
		t.Fatal(err)
	}
	return cfg
}

func connect(ctx context.Context, t testing.TB, addr string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.ConnectConfig(ctx, config(t, addr))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		_ = conn.Close(ctx) // many tests break it on purpose
	})
	return conn
}

// await waits until another goroutine closes event.
func await(ctx context.Context, t testing.TB, event <-chan struct{}) {
	t.Helper()
	select {
	case <-event:
	case <-ctx.Done():
		t.Fatal("the event did not come")
	}
}

// eventually waits until holds returns true.
func eventually(ctx context.Context, t testing.TB, what string, holds func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for !holds() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}
