package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log"
	"net/http"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// mistakes are mistakes that people make. Each replaces one part of the service; BUG=name chooses one.
var mistakes = map[string]func(*wallet){
	// Who gets the key
	"check-then-insert":      func(w *wallet) { w.once = w.checkThenInsert },
	"lock-in-memory":         func(w *wallet) { w.once = w.oneByOne },
	"claim-without-unique":   func(w *wallet) { w.once = w.claimInLog },
	"unlocked-before-commit": func(w *wallet) { w.once = w.unlockThenCommit },

	// What belongs together
	"answer-saved-after-commit": func(w *wallet) { w.once = w.payThenSave },
	"commit-error-ignored":      func(w *wallet) { w.once = w.commitWithoutCheck },
	"balance-read-then-written": func(w *wallet) { w.transfer = readThenWrite },
	"debit-before-claim":        func(w *wallet) { w.once, w.transfer = w.debitThenClaim, insertOnly },
	"debit-outside-transaction": func(w *wallet) { w.once, w.transfer = w.retryConflicts, w.debitOnPool },
	"job-not-locked":            func(w *wallet) { w.nextJob = nextJob }, // two workers may pay the same one (queue.yaml)

	// What a duplicate is told
	"duplicate-told-insufficient-fund": func(w *wallet) { w.once = w.allErrorsAs(http.StatusBadRequest, "INSUFFICIENT_FUND") },
	"duplicate-gets-500":               func(w *wallet) { w.once = w.allErrorsAs(http.StatusInternalServerError, "internal error") },
	"duplicate-gets-503":               func(w *wallet) { w.once = w.unavailableInFlight },
	"error-kept":                       func(w *wallet) { w.once = w.keepErrors },

	// Which requests are the same
	"key-cut": func(w *wallet) { // to fit into a column
		w.id = func(payer, key string) string { return fmt.Sprintf("%.20s", keyPerUser(payer, key)) }
	},
	"key-in-lower-case": func(w *wallet) {
		w.id = func(payer, key string) string { return strings.ToLower(keyPerUser(payer, key)) }
	},
	"owner-forgotten": func(w *wallet) {
		w.id = func(_, key string) string { return key }
	},
	"body-ignored": func(w *wallet) {
		w.fingerprint = func(r *http.Request, _ []byte, _ payment) string { return fmt.Sprint(r.URL, r.Header.Get("X-Tenant")) }
	},
	"payee-ignored": func(w *wallet) {
		w.fingerprint = func(r *http.Request, _ []byte, p payment) string {
			return fmt.Sprint(r.URL, r.Header.Get("X-Tenant"), p.Cents)
		}
	},
	"path-ignored": func(w *wallet) {
		w.fingerprint = func(r *http.Request, _ []byte, p payment) string { return fmt.Sprint(r.Header.Get("X-Tenant"), p) }
	},
	"tenant-ignored": func(w *wallet) {
		w.fingerprint = func(r *http.Request, _ []byte, p payment) string { return fmt.Sprint(r.Method, r.URL, p) }
	},
	"spelling-matters": func(w *wallet) {
		w.fingerprint = func(r *http.Request, body []byte, _ payment) string {
			return fmt.Sprintf("%s %s %s %x", r.Method, r.URL, r.Header.Get("X-Tenant"), sha256.Sum256(body))
		}
	},

	// How an answer is kept
	"replay-without-location": func(w *wallet) {
		w.replay = func(a answer) answer { a.location = ""; return a }
	},
	"replay-without-content-type": func(w *wallet) {
		w.replay = func(a answer) answer { a.kind = "text/plain"; return a }
	},
	"replay-is-200": func(w *wallet) {
		w.replay = func(a answer) answer {
			if a.status == http.StatusCreated {
				a.status = http.StatusOK
			}
			return a
		}
	},
	"replay-is-a-string": func(w *wallet) {
		w.replay = func(a answer) answer { a.body = fmt.Sprintf("%q", a.body); return a }
	},
}

// checkThenInsert looks for the key, pays, and then stores the key. Two requests may both find nothing.
func (w *wallet) checkThenInsert(ctx context.Context, q request) (answer, error) {
	a, err := w.stored(ctx, w.db, q)
	if !errors.Is(err, pgx.ErrNoRows) {
		return a, err
	}
	err = pgx.BeginFunc(ctx, w.db, func(tx pgx.Tx) error {
		if a, err = w.transfer(ctx, tx, q); err != nil {
			return err
		}
		return insertAnswer(ctx, tx, q, a)
	})
	return a, err
}

func insertAnswer(ctx context.Context, db querier, q request, a answer) error {
	_, err := db.Exec(ctx, `INSERT INTO idempotency_keys (id, fingerprint, status, kind, location, body) VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT DO NOTHING`,
		q.id, q.fingerprint, a.status, a.kind, a.location, a.body)
	return err
}

var mu sync.Mutex

// oneByOne is right as long as there is one process.
func (w *wallet) oneByOne(ctx context.Context, q request) (answer, error) {
	mu.Lock()
	defer mu.Unlock()
	return w.checkThenInsert(ctx, q)
}

// claimInLog claims in a table in which a key may stand twice: NOT EXISTS does not see the row that another request inserts at the same time.
func (w *wallet) claimInLog(ctx context.Context, q request) (answer, error) {
	claimed, err := w.db.Exec(ctx, `INSERT INTO request_log (id) SELECT $1 WHERE NOT EXISTS (SELECT FROM request_log WHERE id = $1)`, q.id)
	if err != nil {
		return answer{}, err
	}
	if claimed.RowsAffected() == 0 {
		a, err := w.stored(ctx, w.db, q)
		if errors.Is(err, pgx.ErrNoRows) {
			return problem(http.StatusConflict, "the first request with this key is still in progress"), nil
		}
		return a, err
	}
	return w.checkThenInsert(ctx, q)
}

// unlockThenCommit releases the lock a moment before others can see the payment.
func (w *wallet) unlockThenCommit(ctx context.Context, q request) (a answer, err error) {
	err = pgx.BeginFunc(ctx, w.db, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `SELECT pg_advisory_lock(hashtext($1))`, q.id); err != nil {
			return err
		}
		defer tx.Exec(ctx, `SELECT pg_advisory_unlock(hashtext($1))`, q.id)
		if a, err = w.stored(ctx, tx, q); !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
		if a, err = w.transfer(ctx, tx, q); err != nil {
			return err
		}
		return insertAnswer(ctx, tx, q, a)
	})
	return a, err
}

// payThenSave pays in one transaction and stores the answer in the next. A process that dies in between has paid, and the retry pays again.
func (w *wallet) payThenSave(ctx context.Context, q request) (a answer, err error) {
	err = w.db.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
		if _, err := conn.Exec(ctx, `SELECT pg_advisory_lock(hashtext($1))`, q.id); err != nil {
			return err
		}
		defer conn.Exec(ctx, `SELECT pg_advisory_unlock(hashtext($1))`, q.id)
		if a, err = w.stored(ctx, conn, q); !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
		err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
			a, err = w.transfer(ctx, tx, q)
			return err
		})
		if err != nil {
			return err
		}
		return insertAnswer(ctx, conn, q, a)
	})
	return a, err
}

// commitWithoutCheck has the usual "defer tx.Commit", which tells nobody that the commit has failed.
func (w *wallet) commitWithoutCheck(ctx context.Context, q request) (answer, error) {
	tx, err := w.db.Begin(ctx)
	if err != nil {
		return answer{}, err
	}
	defer tx.Commit(ctx)
	claimed, err := tx.Exec(ctx, `INSERT INTO idempotency_keys (id, fingerprint) VALUES ($1, $2) ON CONFLICT DO NOTHING`, q.id, q.fingerprint)
	if err != nil {
		return answer{}, err
	}
	if claimed.RowsAffected() == 0 {
		return w.stored(ctx, tx, q)
	}
	a, err := w.transfer(ctx, tx, q)
	if err != nil {
		return answer{}, err
	}
	return a, save(ctx, tx, q, a)
}

// readThenWrite computes the new balance itself. Two payments may start from the same one.
func readThenWrite(ctx context.Context, tx pgx.Tx, q request) (answer, error) {
	var cents int64
	if err := tx.QueryRow(ctx, `SELECT cents FROM accounts WHERE owner = $1`, q.payer).Scan(&cents); err != nil {
		return answer{}, err
	}
	if cents < q.Cents {
		return problem(http.StatusPaymentRequired, "INSUFFICIENT_FUND"), nil
	}
	if _, err := tx.Exec(ctx, `UPDATE accounts SET cents = $2 WHERE owner = $1`, q.payer, cents-q.Cents); err != nil {
		return answer{}, err
	}
	return insertPayment(ctx, tx, q)
}

// debitThenClaim takes the money first, from duplicates too. There is one payment for each key nevertheless.
func (w *wallet) debitThenClaim(ctx context.Context, q request) (answer, error) {
	paid, err := w.db.Exec(ctx, `UPDATE accounts SET cents = cents - $2 WHERE owner = $1 AND cents >= $2`, q.payer, q.Cents)
	if err != nil {
		return answer{}, err
	}
	if paid.RowsAffected() == 0 {
		return problem(http.StatusPaymentRequired, "INSUFFICIENT_FUND"), nil
	}
	return w.inOneTransaction(ctx, q)
}

func insertOnly(ctx context.Context, tx pgx.Tx, q request) (answer, error) {
	return insertPayment(ctx, tx, q)
}

// retryConflicts repeats a transaction that the database could not serialize.
func (w *wallet) retryConflicts(ctx context.Context, q request) (a answer, err error) {
	for range 20 {
		err = pgx.BeginTxFunc(ctx, w.db, pgx.TxOptions{IsoLevel: pgx.Serializable}, func(tx pgx.Tx) error {
			if a, err = w.stored(ctx, tx, q); !errors.Is(err, pgx.ErrNoRows) {
				return err
			}
			if a, err = w.transfer(ctx, tx, q); err != nil {
				return err
			}
			return insertAnswer(ctx, tx, q, a)
		})
		var conflict *pgconn.PgError
		if !errors.As(err, &conflict) || conflict.Code != "40001" {
			break
		}
	}
	return a, err
}

// debitOnPool says w.db where it means tx. What is rolled back and repeated takes the money twice.
func (w *wallet) debitOnPool(ctx context.Context, tx pgx.Tx, q request) (answer, error) {
	paid, err := w.db.Exec(ctx, `UPDATE accounts SET cents = cents - $2 WHERE owner = $1 AND cents >= $2`, q.payer, q.Cents)
	if err != nil {
		return answer{}, err
	}
	if paid.RowsAffected() == 0 {
		return problem(http.StatusPaymentRequired, "INSUFFICIENT_FUND"), nil
	}
	return insertPayment(ctx, tx, q)
}

// allErrorsAs looks for the key before it inserts it. The loser of a race violates the unique key, and that is answered as every error is.
func (w *wallet) allErrorsAs(status int, text string) func(context.Context, request) (answer, error) {
	return func(ctx context.Context, q request) (answer, error) {
		a, err := w.stored(ctx, w.db, q)
		if !errors.Is(err, pgx.ErrNoRows) {
			return a, err
		}
		err = pgx.BeginFunc(ctx, w.db, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, `INSERT INTO idempotency_keys (id, fingerprint) VALUES ($1, $2)`, q.id, q.fingerprint); err != nil {
				return err
			}
			if a, err = w.transfer(ctx, tx, q); err != nil {
				return err
			}
			return save(ctx, tx, q, a)
		})
		if err != nil {
			log.Print(err)
			return problem(status, text), nil
		}
		return a, nil
	}
}

// unavailableInFlight does not wait for the first request. It is right that the key is taken, but 503 says that the service is down.
func (w *wallet) unavailableInFlight(ctx context.Context, q request) (a answer, err error) {
	err = pgx.BeginFunc(ctx, w.db, func(tx pgx.Tx) error {
		var free bool
		if err := tx.QueryRow(ctx, `SELECT pg_try_advisory_xact_lock(hashtext($1))`, q.id).Scan(&free); err != nil {
			return err
		}
		if !free {
			a = problem(http.StatusServiceUnavailable, "busy")
			return nil
		}
		if a, err = w.stored(ctx, tx, q); !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
		if a, err = w.transfer(ctx, tx, q); err != nil {
			return err
		}
		return insertAnswer(ctx, tx, q, a)
	})
	return a, err
}

// keepErrors stores the answer to a failed payment too. One bad moment decides for ever.
func (w *wallet) keepErrors(ctx context.Context, q request) (answer, error) {
	a, err := w.inOneTransaction(ctx, q)
	if err != nil {
		log.Print(err)
		a = problem(http.StatusInternalServerError, "internal error")
		err = insertAnswer(context.WithoutCancel(ctx), w.db, q, a)
	}
	return a, err
}
