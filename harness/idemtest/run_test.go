//go:build live

package idemtest_test

import (
	"context"
	"database/sql"
	"net/http"
	"strings"
	"sync"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/idemstorm/idemstorm/harness/idemtest"
)

func TestTheExamplesServiceHolds(t *testing.T) { ordersAreSafeToRetry(t) }

func TestCheckThenInsertIsConvictedWithTheCounterexample(t *testing.T) {
	db := pool(t, idemtest.Postgres(t), createShop)
	e := ordering
	e.Scenarios, e.Seed = []string{"race"}, 7
	r := record(t, func(t testing.TB) { idemtest.Run(t, idemtest.Handler(checkThenInsert(db)), e, idemtest.Pgx(db, sales)) })
	if !r.failed || r.fatal {
		t.Fatalf("failed %v, fatal %v: %s", r.failed, r.fatal, r.said.String())
	}
	r.mustSay(t, "race: FAILED", "at-most-once", "expected  ", "POST /sales", "rows of evidence.executions", "  note ",
		"IDEMTEST_SEED=7 go test -count=1 -run", "'^TestCheckThenInsertIsConvictedWithTheCounterexample$'", "harness/idemtest", "report.html")
}

// A lock in the memory of one process does not stop duplicates in a second process.
func TestALockInOneProcessIsConvictedOnceThereAreTwo(t *testing.T) {
	db := pool(t, idemtest.Postgres(t), createShop)
	replica := func() http.Handler {
		var lock sync.Mutex
		inner := checkThenInsert(db)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			lock.Lock()
			defer lock.Unlock()
			inner.ServeHTTP(w, r.WithContext(context.WithoutCancel(r.Context())))
		})
	}
	e := ordering
	e.Scenarios = []string{"race"}
	idemtest.Run(t, idemtest.Handler(replica()), e, idemtest.Pgx(db, sales))
	r := record(t, func(t testing.TB) {
		idemtest.Run(t, idemtest.Handler(replica(), replica()), e, idemtest.Pgx(db, sales))
	})
	if !r.failed {
		t.Errorf("two replicas hold: %s", r.said.String())
	}
}

func TestEverySourceIsReadAndCompared(t *testing.T) {
	dsn := idemtest.Postgres(t)
	db := pool(t, dsn, createOrders)
	standard, err := sql.Open("pgx", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer standard.Close()
	e := idemtest.Endpoint{Path: "/orders", Body: `{"item": "{{unique}}"}`, Scenarios: []string{"race"}, Keys: 20}
	const byKey, byToken = `SELECT id, idem_key AS key FROM orders`, `SELECT item AS token FROM orders`
	r := record(t, func(t testing.TB) {
		idemtest.Run(t, idemtest.Handler(orders{db}), e, idemtest.SQL(standard, byKey), idemtest.SQL(standard, byToken), idemtest.Pgx(db, byKey),
			idemtest.Pgx(db, byToken), idemtest.Database(dsn, byKey))
	})
	if r.failed || strings.Contains(r.said.String(), "evidence-agrees") {
		t.Error(r.said.String())
	}
	lame := record(t, func(t testing.TB) {
		idemtest.Run(t, idemtest.Handler(orders{db}), e, idemtest.SQL(standard, byKey), idemtest.Pgx(db, byKey+` UNION ALL `+byKey))
	})
	lame.mustSay(t, "evidence Pgx: shows 2 executions for one request")
}
