// This program uses the Go names that the manual shows, as a service in another module does. Add to it, and change
// no line: users have written such lines too.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/idemstorm/idemstorm/harness/idemtest"
	"github.com/idemstorm/idemstorm/migrations"
	"github.com/idemstorm/idemstorm/target/claimtest"
	"github.com/idemstorm/idemstorm/target/idempotency"
)

// The program is only compiled. It names each function, so that deadcode counts what users can reach.
func main() { fmt.Println(Protect, Migrate, CheckStrategy, CheckService) }

// Protect returns a handler that greets at most once for each key.
func Protect(pool *pgxpool.Pool) (http.Handler, error) {
	parts := idempotency.Reference(pool, pool, idempotency.DefaultStaleAfter)
	parts.Auditor = idempotency.NoAudit{}
	middleware, err := idempotency.New(parts, idempotency.Options{
		Identify: func(context.Context, *http.Request) (idempotency.Identity, error) {
			return idempotency.Identity{UserID: new(int32(1))}, idempotency.ErrUserDeleted
		},
	})
	if err != nil {
		return nil, err
	}
	return middleware.Handler(idempotency.Route{
		Endpoint: "POST /greetings", Tier: idempotency.FailClosed, TTL: idempotency.MaxTTL, Body: idempotency.JSONObject,
		Action: func(ctx context.Context, tx idempotency.Tx, _ *idempotency.Request) (idempotency.Response, error) {
			if _, err := tx.Exec(ctx, "INSERT INTO greetings DEFAULT VALUES"); err != nil {
				return idempotency.Response{}, err
			}
			return idempotency.JSON(http.StatusCreated, "hello")
		},
	}), nil
}

// Migrate creates the tables, lists them, and drops them.
func Migrate(ctx context.Context, dsn string) (steps int, states []migrations.State, err error) {
	steps, _ = migrations.Up(ctx, dsn)
	states, _ = migrations.Status(ctx, dsn)
	_, err = migrations.Down(ctx, dsn)
	return steps, states, err
}

// CheckStrategy tests a way to claim keys.
func CheckStrategy(t *testing.T, claimer func(idempotency.Stores) idempotency.Claimer) {
	strategy := idempotency.Strategy{Name: "own", Ends: idempotency.ByRetirement, Redis: true, New: claimer}
	claimtest.Run(t, strategy, claimtest.Stores{DSN: idemtest.Postgres(t), Redis: claimtest.Redis(t)})
}

// CheckService tests a handler in each way that idemtest has.
func CheckService(t *testing.T, h http.Handler, pool *pgxpool.Pool, db *sql.DB) error {
	const query = "SELECT id, idem_key AS key FROM orders"
	e := idemtest.Endpoint{
		Name: "orders", Method: "POST", Path: "/orders", Headers: map[string]string{"Accept": "*/*"},
		Body: "{}", OtherBody: "{}", RefusedBody: "{}", FailingBody: "{}", SlowBody: "{}",
		Key:            idemtest.Key{Format: idemtest.UUID4},
		Users:          []map[string]string{{"Authorization": "Bearer ann"}},
		Contract:       idemtest.Contract{Profile: "ietf", OtherUser: idemtest.Row{Does: "anything"}, Replay: idemtest.Replay{}},
		RecoversWithin: time.Second, Scenarios: idemtest.Scenarios, Clients: 2, Keys: 8, Seed: 1,
	}
	idemtest.Run(t, idemtest.Handler(h, h), e, idemtest.Pgx(pool, query), idemtest.SQL(db, query))
	count := func(context.Context, string) (int, error) { return 1, nil }
	idemtest.Run(t, idemtest.URL("http://localhost:3000"), e, idemtest.Database(idemtest.Postgres(t), query), idemtest.Count(count))
	idemtest.Explore(t, func(string) (http.Handler, error) { return h, nil }, e, query)
	idemtest.ReplaySchedule(t, "schedule.json")
	idemtest.Test(t, "idemstorm.yaml", "explore")
	t.Log(idemtest.PostgresVariable, idemtest.SeedVariable)
	return idemtest.Stop()
}
