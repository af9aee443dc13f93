//go:build live

package explore_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

var start = sync.OnceValue(func() (err error) {
	started, err = postgres.Start(context.Background(), postgres.Options{Fast: true, Settings: map[string]string{"autovacuum": "off"}})
	return err
})

func cluster(t testing.TB) *postgres.Cluster {
	t.Helper()
	must(t, start())
	return started
}

// handler is a tiny server's answer to one request: an HTTP status.
type handler func(ctx context.Context, pool *pgxpool.Pool, key string) int

// service is a tiny server for each actor, behind a stage.
type service struct {
	database *pgstore.Store
	t        testing.TB
	dsn      string
	stage    *explore.Stage
	clients  []*explore.Client
	admin    *pgx.Conn

	mu    sync.Mutex // guards conns
	conns []net.Conn // of the servers, to their proxies
}

// open puts a handler for each actor on a database with the given schema; shared gives all of them one pool and one gate.
func open(t testing.TB, schema string, o explore.StageOptions, shared bool, handlers ...handler) *service {
	t.Helper()
	ctx := context.Background()
	name := "t" + strings.ReplaceAll(uuid.NewString(), "-", "")
	must(t, cluster(t).CreateDatabase(ctx, name))
	r := &service{t: t, dsn: cluster(t).DSN(name)}
	r.admin = value(pgx.Connect(ctx, r.dsn))(t)
	t.Cleanup(func() { must(t, r.admin.Close(ctx)) })
	_, err := r.admin.Exec(ctx, schema)
	must(t, err)
	r.database = pgstore.At(pgstore.Options{DSN: r.dsn})
	o.Stores = setOf(t, r.database)
	r.stage = value(explore.NewStage(ctx, o))(t)
	t.Cleanup(func() { must(t, r.stage.Close(ctx)) })
	var pool *pgxpool.Pool
	for i, h := range handlers {
		if pool == nil || !shared {
			owner := i
			if shared {
				owner = explore.Shared
			}
			pool = r.pool(owner)
		}
		r.serve(i, pool, h)
	}
	return r
}

func (r *service) pool(owner int) *pgxpool.Pool {
	r.t.Helper()
	proxy := value(pgwire.Listen(pgwire.Options{Upstream: cluster(r.t).Addr(), Controller: r.database.Translate(r.stage.Process("", "", owner).Controller()), Params: true}))(r.t)
	r.t.Cleanup(func() { must(r.t, proxy.Close()) })
	dsn := value(postgres.ProxyDSN(r.dsn, proxy.Addr()))(r.t)
	if owner != explore.Shared { // the first timeout decides which session a deadlock ends, so that a schedule repeats
		dsn += fmt.Sprintf("&options=-c%%20deadlock_timeout%%3D%ds", owner+1)
	}
	config := value(pgxpool.ParseConfig(dsn))(r.t)
	config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.conns = append(r.conns, conn)
		return conn, err
	}
	pool := value(pgxpool.NewWithConfig(context.Background(), config))(r.t)
	r.t.Cleanup(pool.Close)
	return pool
}

// hangUp closes the servers' connections as the kernel does for a process that was killed.
func (r *service) hangUp(context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, conn := range r.conns {
		_ = conn.Close() // the server has closed those that it does not use any more
	}
	r.conns = nil
	return nil
}

func (r *service) serve(i int, pool *pgxpool.Pool, h handler) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		w.WriteHeader(h(req.Context(), pool, req.Header.Get("Idempotency-Key")))
	}))
	client := explore.NewClient(func() string { return server.URL }, i+1, contract.ADR0138(0, 0))
	r.t.Cleanup(server.Close)
	r.t.Cleanup(client.Close)
	r.clients = append(r.clients, client)
}

// scenario sends one request to each server. More than one execution is a violation.
func (r *service) scenario(class string) explore.Scenario {
	s := explore.Scenario{Name: "tiny"}
	for i, client := range r.clients {
		s.Actors = append(s.Actors, client.Actor(fmt.Sprintf("request %d", i+1), class, explore.Request{Method: "POST", Path: "/"}))
	}
	s.Fresh = func(context.Context) (explore.Case, error) { return explore.Case{Key: uuid.NewString()}, nil }
	s.Judge = func(ctx context.Context, c explore.Case, plays []explore.Play) (o schedule.Outcome, err error) {
		for _, play := range plays {
			o.Answers = append(o.Answers, play.Answer.Class)
		}
		err = r.admin.QueryRow(ctx, `SELECT count(*) FROM orders WHERE key = $1`, c.Key).Scan(&o.Executions)
		if o.Executions > 1 {
			o.Violated = []schedule.Violation{{Invariant: "at-most-once", Sentence: "executed twice"}}
		}
		return o, err
	}
	return s
}

// warm sends two requests to every server, so that connections are open and statements prepared.
func (r *service) warm() {
	for range 2 {
		for _, client := range r.clients {
			client.Send(context.Background(), explore.Case{Key: uuid.NewString()}, explore.Request{Method: "POST", Path: "/"})
		}
	}
}

func (r *service) search(class string, o explore.Options) schedule.Result {
	r.t.Helper()
	r.warm()
	s := r.scenario(class)
	for range s.Actors {
		o.Classes = append(o.Classes, class)
	}
	result, err := explore.Search(r.t.Context(), r.stage.System(s), o)
	must(r.t, err)
	if result.Schedule != nil {
		result.Schedule.Actors = s.Names()
	}
	return result
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func value[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		must(t, err)
		return v
	}
}

// setOf attaches stores that run already. The end of the test closes them.
func setOf(t testing.TB, stores ...store.Store) *store.Set {
	set := new(store.Set)
	for i, s := range stores {
		value(set.Attach(context.Background(), store.Driver{}.Running(s), store.Spec{Name: fmt.Sprint("store ", i)}))(t)
	}
	t.Cleanup(func() { must(t, set.Close(context.Background())) })
	return set
}
