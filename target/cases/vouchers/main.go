// Command vouchers gives a credit once, and refuses each later try. Its routes differ in what a failure leaves behind.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

var db *pgxpool.Pool

const (
	spend  = "UPDATE vouchers SET spent_at = now() WHERE code = 'WINTER' AND spent_at IS NULL"
	credit = "INSERT INTO credits (cents) VALUES (500)"
	join   = "INSERT INTO members VALUES ('bob')"
	finish = "UPDATE claims SET state = 'done' WHERE key = $1 AND state = 'open'"
)

// refusal is an answer other than a success.
type refusal struct {
	status int
	code   string
}

func (r refusal) Error() string { return r.code }

var (
	errSpent     = refusal{http.StatusForbidden, "this voucher is spent"}
	errDuplicate = refusal{http.StatusConflict, "duplicate"}
	errFailed    = refusal{http.StatusUnprocessableEntity, "idempotency_previous_failed"}
)

// routes take the key of a request.
var routes = map[string]func(context.Context, string) error{
	// Broken: the voucher stays spent without its credit.
	"/spend-apart": func(ctx context.Context, _ string) error {
		if err := changeOr(ctx, errSpent, spend); err != nil {
			return err
		}
		return changeOr(ctx, nil, credit)
	},
	// The time of the last visit is no work, so its error does not matter.
	"/spend": func(ctx context.Context, _ string) error {
		_ = changeOr(ctx, nil, "UPDATE members SET last_seen_at = now() WHERE name = 'ann'")
		return creditAfter(ctx, errSpent, spend)
	},
	// Broken: after an error, the key counts as used for a day.
	"/keep-key": func(ctx context.Context, key string) error { return claimAndCredit(ctx, key, "1 day") },
	// The same answer, but the key of a failed request is free again after a moment.
	"/lock-key": func(ctx context.Context, key string) error { return claimAndCredit(ctx, key, "3 seconds") },
	// The client is told that it needs a new key.
	"/retire-key": retireKey,
	// A duplicate gets 500 from the unique index, and the data stay right.
	"/join": func(ctx context.Context, _ string) error { return creditAfter(ctx, nil, join) },
	// Only the loser of a race gets that error.
	"/join-once": func(ctx context.Context, key string) error {
		var known bool
		const look = "SELECT EXISTS (SELECT FROM members WHERE name = $1) FROM pg_sleep(0.02)"
		if err := db.QueryRow(ctx, look, key).Scan(&known); err != nil || known {
			return err
		}
		return creditAfter(ctx, nil, "INSERT INTO members VALUES ($1)", key)
	},
	// Broken: that error also hides a member without a credit.
	"/join-apart": func(ctx context.Context, _ string) error {
		if err := changeOr(ctx, nil, join); err != nil {
			return err
		}
		return changeOr(ctx, nil, credit)
	},
}

// changeOr runs a statement, and returns unchanged if that finds no row.
func changeOr(ctx context.Context, unchanged error, sql string, args ...any) error {
	tag, err := db.Exec(ctx, sql, args...)
	if err == nil && tag.RowsAffected() == 0 {
		return unchanged
	}
	return err
}

// creditAfter is changeOr, with the credit in the same transaction.
func creditAfter(ctx context.Context, unchanged error, sql string, args ...any) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, sql, args...)
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 0 {
			return unchanged
		}
		_, err = tx.Exec(ctx, credit)
		return err
	})
}

func claimAndCredit(ctx context.Context, key, lasts string) error {
	const claim = `INSERT INTO claims VALUES ($1, 'open', now() + $2::text::interval)
		ON CONFLICT (key) DO UPDATE SET ends = excluded.ends WHERE claims.state = 'open' AND claims.ends < now()`
	if err := changeOr(ctx, errDuplicate, claim, key, lasts); err != nil {
		return err
	}
	return creditAfter(ctx, errDuplicate, finish, key)
}

// retireKey never takes a claim over. One that has ended without its credit stays failed.
func retireKey(ctx context.Context, key string) error {
	const fail = `UPDATE claims SET state = CASE WHEN state = 'open' AND ends < now() THEN 'failed' ELSE state END
		WHERE key = $1 RETURNING state`
	err := changeOr(ctx, errDuplicate, "INSERT INTO claims VALUES ($1, 'open', now() + interval '3 seconds') ON CONFLICT DO NOTHING", key)
	if err == nil {
		return creditAfter(ctx, errFailed, finish, key)
	}
	if !errors.Is(err, errDuplicate) {
		return err
	}
	var state string
	if err := db.QueryRow(ctx, fail, key).Scan(&state); err != nil {
		return err
	}
	if state == "failed" {
		return errFailed
	}
	return errDuplicate
}

func serve(w http.ResponseWriter, r *http.Request) {
	route, found := routes[r.URL.Path]
	if !found {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	err := route(context.WithoutCancel(r.Context()), r.Header.Get("Idempotency-Key"))
	if err == nil {
		fmt.Fprint(w, `{"cents": 500}`)
		return
	}
	answer, isRefusal := errors.AsType[refusal](err)
	if !isRefusal {
		log.Print(err)
		answer = refusal{http.StatusInternalServerError, "internal error"}
	}
	w.WriteHeader(answer.status)
	fmt.Fprintf(w, `{"error": %q}`, answer.code)
}

func main() {
	var err error
	db, err = pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.HandlerFunc(serve)))
}
