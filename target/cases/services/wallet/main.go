// Command wallet is a small payment service. POST /payments takes money from the payer's balance and stores the payment: once for each
// Idempotency-Key. Key, payment and answer are written in one transaction, so a duplicate waits until the first request has ended.
//
// BUG=name replaces one part of the service by a mistake from mistakes.go.
package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// wallet has the parts of the service that a mistake can replace.
type wallet struct {
	db          *pgxpool.Pool
	id          func(payer, key string) string // of the row in idempotency_keys
	fingerprint func(r *http.Request, body []byte, p payment) string
	once        func(ctx context.Context, q request) (answer, error)
	transfer    func(ctx context.Context, tx pgx.Tx, q request) (answer, error)
	replay      func(stored answer) answer
	nextJob     string // SQL; see queue.go
}

type payment struct {
	Payee string `json:"payee"`
	Cents int64  `json:"cents"`
}

type request struct {
	payer, key, fingerprint string
	id                      string // of the row in idempotency_keys
	payment
}

type answer struct {
	status   int
	kind     string // Content-Type
	location string
	body     string
}

func problem(status int, text string) answer {
	body, _ := json.Marshal(map[string]string{"error": text}) // strings never fail
	return answer{status: status, kind: "application/problem+json", body: string(body)}
}

func main() {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal("DATABASE_URL: ", err)
	}
	config.MaxConns = 16 // duplicates wait on theirs
	db, err := pgxpool.NewWithConfig(context.Background(), config)
	if err != nil {
		log.Fatal(err)
	}
	w := &wallet{db: db, id: keyPerUser, fingerprint: fingerprint, transfer: transfer, replay: asStored}
	w.once, w.nextJob = w.inOneTransaction, nextJob+` FOR UPDATE SKIP LOCKED`
	if bug := os.Getenv("BUG"); bug != "" {
		mistake, known := mistakes[bug]
		if !known {
			log.Fatalf("BUG: %q is not in mistakes.go", bug)
		}
		mistake(w)
	}
	if os.Getenv("QUEUE") != "" {
		w.startQueue()
	}
	http.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("POST /payments", w.pay)
	http.HandleFunc("POST /donations", w.pay)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func (w *wallet) pay(rw http.ResponseWriter, r *http.Request) {
	payer, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !ok {
		write(rw, problem(http.StatusUnauthorized, "log in first"))
		return
	}
	key := r.Header.Get("Idempotency-Key")
	if key == "" || len(key) > 255 {
		write(rw, problem(http.StatusBadRequest, "Idempotency-Key: 1 to 255 characters, please"))
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(rw, r.Body, 1<<16))
	if err != nil {
		write(rw, problem(http.StatusBadRequest, "the body is incomplete"))
		return
	}
	var p payment
	in := json.NewDecoder(bytes.NewReader(body))
	in.DisallowUnknownFields()
	if err := in.Decode(&p); err != nil || p.Payee == "" || p.Cents <= 0 {
		write(rw, problem(http.StatusBadRequest, "a payee and a positive number of cents, please")) // the key is not used up
		return
	}
	a, err := w.once(r.Context(), request{payer: payer, key: key, id: w.id(payer, key), fingerprint: w.fingerprint(r, body, p), payment: p})
	if err != nil {
		log.Print(err)
		a = problem(http.StatusServiceUnavailable, "please try again")
	}
	write(rw, a)
}

// keyPerUser keeps payers apart that use the same key.
func keyPerUser(payer, key string) string { return payer + ":" + key }

// fingerprint is equal for requests that ask for the same thing, however their JSON is spelled.
func fingerprint(r *http.Request, _ []byte, p payment) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s %s %q %q %d", r.Method, r.URL, r.Header.Get("X-Tenant"), p.Payee, p.Cents)))
}

func (w *wallet) inOneTransaction(ctx context.Context, q request) (a answer, err error) {
	err = pgx.BeginFunc(ctx, w.db, func(tx pgx.Tx) error {
		// A duplicate waits here for the first request.
		claimed, err := tx.Exec(ctx, `INSERT INTO idempotency_keys (id, fingerprint) VALUES ($1, $2) ON CONFLICT DO NOTHING`, q.id, q.fingerprint)
		if err != nil {
			return err
		}
		if claimed.RowsAffected() == 0 {
			a, err = w.stored(ctx, tx, q)
			return err
		}
		if a, err = w.transfer(ctx, tx, q); err != nil {
			return err
		}
		return save(ctx, tx, q, a)
	})
	return a, err
}

// querier is a pool or a transaction.
type querier interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// stored is the answer to a request whose key was used before, or pgx.ErrNoRows.
func (w *wallet) stored(ctx context.Context, db querier, q request) (a answer, err error) {
	var fingerprint string
	err = db.QueryRow(ctx, `SELECT fingerprint, status, kind, location, body FROM idempotency_keys WHERE id = $1`, q.id).
		Scan(&fingerprint, &a.status, &a.kind, &a.location, &a.body)
	if err == nil && fingerprint != q.fingerprint {
		return problem(http.StatusUnprocessableEntity, "this key was used for another request"), nil
	}
	return w.replay(a), err
}

func asStored(a answer) answer { return a }

func save(ctx context.Context, db querier, q request, a answer) error {
	_, err := db.Exec(ctx, `UPDATE idempotency_keys SET status = $2, kind = $3, location = $4, body = $5 WHERE id = $1`,
		q.id, a.status, a.kind, a.location, a.body)
	return err
}

func transfer(ctx context.Context, tx pgx.Tx, q request) (answer, error) {
	paid, err := tx.Exec(ctx, `UPDATE accounts SET cents = cents - $2 WHERE owner = $1 AND cents >= $2`, q.payer, q.Cents)
	if err != nil {
		return answer{}, err
	}
	if paid.RowsAffected() == 0 {
		return problem(http.StatusPaymentRequired, "INSUFFICIENT_FUND"), nil
	}
	return insertPayment(ctx, tx, q)
}

func insertPayment(ctx context.Context, db querier, q request) (answer, error) {
	var id int64
	err := db.QueryRow(ctx, `INSERT INTO payments (payer, key, payee, cents) VALUES ($1, $2, $3, $4) RETURNING id`, q.payer, q.key, q.Payee, q.Cents).Scan(&id)
	return answer{
		status: http.StatusCreated, kind: "application/json", location: fmt.Sprint("/payments/", id),
		body: fmt.Sprintf(`{"id": %d, "cents": %d}`, id, q.Cents),
	}, err
}

func write(w http.ResponseWriter, a answer) {
	w.Header().Set("Content-Type", a.kind)
	if a.location != "" {
		w.Header().Set("Location", a.location)
	}
	w.WriteHeader(a.status)
	_, _ = io.WriteString(w, a.body) // the client may have gone
}
