//go:build live

package orderserver_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/target/orderserver"
)

const checkoutBody = `{"plan":"pro","amount_cents":1999}`

// linked is a server that connects to the database through links.
type linked struct {
	*fixture
	orders, store *link
	provider      *provider
	url           string
}

const testDeadline = 2 * time.Second

func newLinked(t *testing.T, change func(*orderserver.Config)) *linked {
	r := newFixture(t)
	l := &linked{fixture: r, orders: newLink(t, r.dsn), store: newLink(t, r.dsn), provider: newProvider(t)}
	l.url = r.serve(func(c *orderserver.Config) {
		c.DatabaseURL, c.StoreURL, c.ProviderURL = l.orders.dsn, l.store.dsn, l.provider.url
		if change != nil {
			change(c)
		}
	})
	return l
}

func (l *linked) checkout(keys []string) reply {
	return l.do(l.url, call{path: "/api/billing/checkout", body: checkoutBody, keys: keys})
}

func TestStoreOutage(t *testing.T) {
	for name, strike := range map[string]func(*link){"refused": (*link).refuse, "hanging": (*link).hang} {
		t.Run(name, func(t *testing.T) {
			l := newLinked(t, func(c *orderserver.Config) { c.RequestDeadline, c.ConnectTimeout = testDeadline, time.Second })
			// Opening a connection may take a busy machine longer than this server waits for one.
			l.waitFor("open connections", func() bool { return l.do(l.url, call{method: "GET", path: "/readyz"}).status == 200 })
			l.want(l.order(l.url, newKey()[0]), 201, "")
			strike(l.store)
			l.wantClosedAndOpen()
			l.store.pass()
			l.wantRecovery()
			l.wantConserved()
		})
	}
}

// wantRecovery counts requests, not seconds: each connection that the outage has broken may fail one.
func (l *linked) wantRecovery() {
	l.t.Helper()
	const connections = 8 // StorePoolSize of the fixture
	for range connections + 1 {
		if l.order(l.url, newKey()[0]).status == 201 {
			return
		}
	}
	l.t.Errorf("%d requests failed after the outage", connections+1)
}

// wantClosedAndOpen checks that tier 1 answers 503 and does nothing, and that tier 2 proceeds and logs it. The store stays
// down until it returns, so only the server's own deadline can end a request that hangs.
func (l *linked) wantClosedAndOpen() {
	l.t.Helper()
	key := newKey()
	l.want(l.do(l.url, call{keys: key}), 503, "idempotency_store_unavailable")
	l.wantRows(key[0], 0, 0, 0)
	paid := newKey()
	l.want(l.checkout(paid), 201, "")
	if l.count(`SELECT count(*) FROM checkouts WHERE idem_key = $1`, paid[0]) != 1 || l.provider.keys[0] != paid[0] {
		l.t.Error("tier 2 did not proceed, or without its key")
	}
	if !strings.Contains(l.log.String(), "proceeding without deduplication") {
		l.t.Error("failing open was not logged")
	}
	for _, endpoint := range []string{orderserver.OrdersEndpoint, orderserver.CheckoutEndpoint} {
		line := `idempotency_store_unavailable_total{endpoint="` + endpoint + `"} 1`
		if !strings.Contains(l.do(l.url, call{method: "GET", path: "/metrics"}).raw, line) {
			l.t.Errorf("metrics lack %s", line)
		}
	}
	l.want(l.do(l.url, call{method: "GET", path: "/readyz"}), 503, "")
}

func TestServerStartsWithoutItsDatabase(t *testing.T) {
	r := newFixture(t)
	path := newLink(t, r.dsn)
	path.refuse()
	url := r.serve(func(c *orderserver.Config) { c.DatabaseURL = path.dsn })
	r.want(r.do(url, call{keys: newKey()}), 503, "database_unavailable")
	r.want(r.do(url, call{method: "GET", path: "/healthz"}), 200, "")
	path.pass()
	r.want(r.do(url, call{keys: newKey()}), 201, "")
}

func TestHandlersDatabaseLostAfterTheClaim(t *testing.T) {
	h := newHold()
	l := newLinked(t, h.install)
	c := call{keys: newKey()}
	worker := l.begin(h, l.url, c)
	l.orders.refuse()
	h.release()
	l.want(<-worker, 503, "database_unavailable")
	l.orders.pass()
	l.want(l.do(l.url, c), 409, "idempotency_previous_failed")
	l.wantRows(c.keys[0], 0, 0, 1)
}

func TestLostCommitAcknowledgementLeavesTheRecordCompleted(t *testing.T) {
	l := newLinked(t, nil)
	c := call{keys: newKey()}
	l.orders.loseAnswerTo("commit")
	l.want(l.do(l.url, c), 503, "outcome_unknown")
	p := l.do(l.url, c)
	l.want(p, 201, "")
	if p.header.Get("Idempotency-Replayed") != "true" {
		t.Fatalf("retry after a lost acknowledgement: %v", p)
	}
	l.wantRows(c.keys[0], 1, 1, 1)
	l.wantConserved()
}

func TestLostAnswerBeforeCommitIsACleanFailure(t *testing.T) {
	l := newLinked(t, nil)
	c := call{keys: newKey()}
	l.orders.loseAnswerTo("UPDATE accounts")
	l.want(l.do(l.url, c), 503, "database_unavailable")
	l.want(l.do(l.url, c), 409, "idempotency_previous_failed")
	l.wantRows(c.keys[0], 0, 0, 1)
}

func TestAClaimWhoseAnswerWasLostIsRetiredAfterTheThreshold(t *testing.T) {
	l := newLinked(t, func(c *orderserver.Config) { c.StaleAfter = time.Hour })
	c := call{keys: newKey()}
	l.store.loseAnswerTo("INSERT INTO idempotency_keys")
	l.want(l.do(l.url, c), 503, "idempotency_store_unavailable")
	l.want(l.do(l.url, c), 409, "idempotency_in_flight")
	l.exec(`UPDATE idempotency_keys SET locked_at = locked_at - INTERVAL '1 hour'`)
	l.waitFor("final answer", func() bool { return l.do(l.url, c).status == http.StatusCreated })
	l.wantRows(c.keys[0], 1, 0, 1)
}

func TestReplayThatCannotBeAuditedIsRefusedOnTier1Only(t *testing.T) {
	l := newLinked(t, nil)
	order, paid := call{keys: newKey()}, newKey()
	l.want(l.do(l.url, order), 201, "")
	l.want(l.checkout(paid), 201, "")
	l.exec(`ALTER TABLE audit_log ADD CONSTRAINT full_up CHECK (action <> 'idempotency_replay')`)
	l.want(l.do(l.url, order), 503, "idempotency_store_unavailable")
	if p := l.checkout(paid); p.header.Get("Idempotency-Replayed") != "true" {
		t.Fatalf("tier 2 without an audit log: %v", p)
	}
	l.wantRows(order.keys[0], 1, 0, 1)
}

func TestTheNextRequestSucceedsAfterTheDatabaseClosedItsConnections(t *testing.T) {
	l := newLinked(t, nil)
	l.want(l.order(l.url, newKey()[0]), 201, "")
	l.exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name LIKE 'idemstorm-%' AND datname = current_database()`)
	l.waitFor("end of the sessions", func() bool {
		return l.count(`SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE 'idemstorm-%' AND datname = current_database()`) == 0
	})
	l.want(l.order(l.url, newKey()[0]), 201, "")
}

func TestRoundTrips(t *testing.T) {
	l := newLinked(t, func(c *orderserver.Config) { c.PoolSize, c.StorePoolSize = 1, 1 })
	measure := func(c call) int64 {
		before := l.orders.trips.Load() + l.store.trips.Load()
		l.want(l.do(l.url, c), 201, "")
		return l.orders.trips.Load() + l.store.trips.Load() - before
	}
	warm := call{keys: newKey()}
	for range 3 { // prepare every statement
		measure(call{})
		measure(warm)
	}
	const session = 1
	fresh := call{keys: newKey()}
	plain, first, replay := measure(call{}), measure(fresh), measure(fresh)
	t.Logf("round trips: %d without a key, %d fresh, %d replayed", plain, first, replay)
	if first-plain > 2 || replay-session > 2 {
		t.Fatalf("round trips: %d without a key, %d fresh, %d replayed", plain, first, replay)
	}
}
