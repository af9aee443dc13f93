// Command jobs accepts payouts as jobs, and pays them in a process of its own (jobs worker). ONCE says what a repeated job does not do again.
package main

import (
	"context"
	"log"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const takeSQL = `
UPDATE jobs SET taken = now() WHERE id = (
  SELECT id FROM jobs WHERE NOT done AND (taken IS NULL OR taken < now() - interval '500 ms') ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
) RETURNING id, key`

func main() {
	ctx := context.Background()
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	if len(os.Args) > 1 {
		const once = "WITH paid AS (INSERT INTO payouts (key, once) VALUES ($1, $1) ON CONFLICT DO NOTHING RETURNING 1) UPDATE accounts SET cents = cents - 10"
		pay := map[string]string{"nothing": "INSERT INTO payouts (key) VALUES ($1)", "payout": once, "all": once + " FROM paid"}[os.Getenv("ONCE")]
		for {
			var id int64
			var key string
			if db.QueryRow(ctx, takeSQL).Scan(&id, &key) != nil {
				time.Sleep(10 * time.Millisecond) // until there is a job, or a database
				continue
			}
			if _, err := db.Exec(ctx, pay, key); err == nil { // if the worker dies after this, the job comes again
				_, _ = db.Exec(ctx, "UPDATE jobs SET done = true WHERE id = $1", id)
			}
		}
	}
	http.HandleFunc("POST /payouts", func(w http.ResponseWriter, r *http.Request) {
		if _, err := db.Exec(r.Context(), "INSERT INTO jobs (key) VALUES ($1) ON CONFLICT DO NOTHING", r.Header.Get("Idempotency-Key")); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.WriteHeader(http.StatusAccepted)
	})
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}
