package claimtest

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

// options change a replica. The zero value is a correct replica with long deadlines.
type options struct {
	staleAfter time.Duration // 0: an hour
	deadline   time.Duration // of a request; 0: hangTime
	isolation  string
	conns      int32    // of each pool; 0: enough
	network    *network // between the replica and its stores
	storeDSN   string   // "": that of the fixture
	redis      string   // "": that of the fixture
	readOnly   bool     // the store of the keys
}

// replica is a middleware with the strategy under test, and with its own pools.
type replica struct {
	*fixture
	name    string // of its sessions in the database
	store   *pgxpool.Pool
	redis   *redis.Client
	claimer idempotency.Claimer
	routes  map[string]http.Handler
}

const (
	closed      = "POST /claimtest/closed"
	closedToo   = "POST /claimtest/closed-too"
	open        = "POST /claimtest/open"
	notReplayed = "POST /claimtest/not-replayed"
)

var endpoints = map[string]idempotency.Route{
	closed:      {Tier: idempotency.FailClosed},
	closedToo:   {Tier: idempotency.FailClosed},
	open:        {Tier: idempotency.FailOpen},
	notReplayed: {Tier: idempotency.FailOpen, NoReplay: true},
}

var replicas atomic.Int64

func (t *fixture) replica(o options) *replica {
	t.Helper()
	// Other processes may test strategies on the same database.
	p := &replica{fixture: t, name: fmt.Sprintf("claimtest-%d-%d", os.Getpid(), replicas.Add(1)), routes: map[string]http.Handler{}}
	configure := func(cfg *pgxpool.Config) {
		cfg.MaxConns = cmp.Or(o.conns, cfg.MaxConns)
		params := cfg.ConnConfig.RuntimeParams
		params["application_name"] = p.name
		if o.isolation != "" {
			params["default_transaction_isolation"] = o.isolation
		}
		if o.network != nil {
			cfg.ConnConfig.DialFunc = o.network.dial
		}
	}
	business := t.pool(t.on.DSN, configure)
	p.store = t.pool(cmp.Or(o.storeDSN, t.on.DSN), func(cfg *pgxpool.Config) {
		configure(cfg)
		if o.readOnly {
			cfg.ConnConfig.RuntimeParams["default_transaction_read_only"] = "on"
		}
	})
	if t.strategy.Redis {
		opts := &redis.Options{Addr: cmp.Or(o.redis, t.on.Redis), ContextTimeoutEnabled: true, DisableIdentity: true}
		if o.network != nil {
			opts.Dialer = o.network.dial
		}
		p.redis = redis.NewClient(opts)
		t.Cleanup(func() { _ = p.redis.Close() }) // every request has ended
	}

	staleAfter := cmp.Or(o.staleAfter, time.Hour)
	parts := idempotency.Reference(business, p.store, staleAfter)
	p.claimer = t.strategy.New(idempotency.Stores{Pool: p.store, Redis: p.redis, StaleAfter: staleAfter})
	parts.Claimer = p.claimer
	mw, err := idempotency.New(parts, idempotency.Options{
		Identify: identify, RequestDeadline: cmp.Or(o.deadline, hangTime), ActionAllowance: hangTime, // a short deadline is only for the store
	})
	must(t, err)
	for endpoint, route := range endpoints {
		route.Endpoint, route.TTL, route.Action = endpoint, time.Hour, testAction
		p.routes[endpoint] = mw.Handler(route)
	}
	return p
}

const userHeader = "X-User"

// identify returns a service for a request without userHeader.
func identify(_ context.Context, r *http.Request) (idempotency.Identity, error) {
	user, err := strconv.Atoi(r.Header.Get(userHeader))
	if err != nil {
		return idempotency.Identity{}, nil
	}
	id := int32(user)
	return idempotency.Identity{UserID: &id}, nil
}

const terminateSQL = `SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = $1`

// crash ends the replica's database sessions, as if its process had ended. Its requests do not notice before their next statement.
func (p *replica) crash() {
	p.Helper()
	p.count(terminateSQL, p.name)
	p.waitFor("the end of the sessions", func() bool {
		return p.count(`SELECT count(*) FROM pg_stat_activity WHERE application_name = $1`, p.name) == 0
	})
}

const waitingSQL = `SELECT count(*) FROM pg_stat_activity WHERE application_name = $1 AND wait_event_type = 'Lock'`

// awaitWaiting returns when n of the replica's sessions wait for a lock.
func (p *replica) awaitWaiting(n int) {
	p.Helper()
	p.waitFor("the wait for the lock", func() bool { return p.count(waitingSQL, p.name) == n })
}

const heldSQL = `
SELECT count(*) FROM pg_stat_activity a WHERE application_name = $1 AND (
    state LIKE 'idle in transaction%' OR EXISTS (SELECT FROM pg_locks l WHERE l.pid = a.pid AND locktype = 'advisory'))`

// wantAllFree checks that the replica holds no connection, transaction or advisory lock, and that Redis has no lock of the key.
func (p *replica) wantAllFree(key string) {
	p.Helper()
	p.waitFor("the return of all connections", func() bool { return p.store.Stat().AcquiredConns() == 0 })
	p.waitFor("the end of transactions and locks", func() bool { return p.count(heldSQL, p.name) == 0 })
	if p.redis != nil {
		left, err := p.redis.Keys(p.Context(), "*"+key+"*").Result()
		must(p.fixture, err)
		if len(left) > 0 {
			p.Fatalf("Redis still has %q", left)
		}
	}
}
