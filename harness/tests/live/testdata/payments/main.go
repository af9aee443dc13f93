// Command payments is a small payment service that locks its keys for a limited time: once as it should be, and with one mistake at a time.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// claimSQL takes a new key, or one whose lock has expired.
	claimSQL = `INSERT INTO keys (key, request, locked_at) VALUES ($1, $2, clock_timestamp())
		ON CONFLICT (key) DO UPDATE SET locked_at = clock_timestamp()
		WHERE keys.answer IS NULL AND keys.request = $2 AND keys.locked_at < clock_timestamp() - make_interval(secs => $3)
		RETURNING locked_at`
	findSQL    = `SELECT request, answer FROM keys WHERE key = $1`
	paySQL     = `INSERT INTO payments (key, cents) VALUES ($1, $2) RETURNING id`
	saveSQL    = `UPDATE keys SET answer = $2 WHERE key = $1 AND locked_at = $3`
	saveAnySQL = `UPDATE keys SET answer = $2 WHERE key = $1 AND $3::timestamptz IS NOT NULL`
)

var errTakenOver = errors.New("another request has taken the key over")

type service struct {
	pool     *pgxpool.Pool
	mistake  string
	lifetime time.Duration
	errors   atomic.Int32
}

func main() {
	mistake := flag.String("mistake", "", "duplicate-refused, no-fence, answer-saved-late or pool-leaks")
	lifetime := flag.Duration("lock-lifetime", 30*time.Second, "how long a key stays locked when its request has died")
	flag.Parse()
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	s := &service{pool: pool, mistake: *mistake, lifetime: *lifetime}
	http.HandleFunc("POST /payments", s.handle)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func (s *service) handle(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Cents int `json:"cents"`
	}
	key := r.Header.Get("Idempotency-Key")
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil || key == "" {
		http.Error(w, `{"error": "a key and an amount, please"}`, http.StatusBadRequest)
		return
	}
	status, answer, err := s.pay(r.Context(), key, request.Cents)
	if err != nil {
		log.Println(err)
		if s.mistake == "pool-leaks" && s.errors.Add(1) == 4 {
			for range s.pool.Config().MaxConns {
				_, _ = s.pool.Acquire(context.Background()) // it is never released
			}
		}
		status, answer = http.StatusInternalServerError, `{"error": "sorry"}`
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	fmt.Fprintln(w, answer)
}

func (s *service) pay(ctx context.Context, key string, cents int) (status int, answer string, err error) {
	var locked time.Time
	err = s.pool.QueryRow(ctx, claimSQL, key, cents, s.lifetime.Seconds()).Scan(&locked)
	if errors.Is(err, pgx.ErrNoRows) {
		return s.answerAgain(ctx, key, cents)
	}
	if err != nil {
		return 0, "", err
	}
	act := func(tx interface {
		QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	},
	) error {
		var id int64
		err := tx.QueryRow(ctx, paySQL, key, cents).Scan(&id)
		answer = fmt.Sprintf(`{"payment": %d}`, id)
		return err
	}
	if s.mistake == "answer-saved-late" {
		if err := act(s.pool); err != nil {
			return 0, "", err
		}
		_, err = s.pool.Exec(ctx, saveSQL, key, answer, locked)
		return http.StatusCreated, answer, err
	}
	save := saveSQL
	if s.mistake == "no-fence" {
		save = saveAnySQL
	}
	err = pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		if err := act(tx); err != nil {
			return err
		}
		saved, err := tx.Exec(ctx, save, key, answer, locked)
		if err == nil && saved.RowsAffected() == 0 {
			return errTakenOver
		}
		return err
	})
	if errors.Is(err, errTakenOver) {
		return http.StatusConflict, `{"error": "in progress"}`, nil
	}
	return http.StatusCreated, answer, err
}

// answerAgain answers a request whose key is taken.
func (s *service) answerAgain(ctx context.Context, key string, cents int) (status int, answer string, err error) {
	var request int
	var saved *string
	switch err := s.pool.QueryRow(ctx, findSQL, key).Scan(&request, &saved); {
	case err != nil:
		return 0, "", err
	case request != cents:
		return http.StatusUnprocessableEntity, `{"error": "the key was used for another payment"}`, nil
	case saved != nil:
		return http.StatusCreated, *saved, nil
	case s.mistake == "duplicate-refused":
		return http.StatusBadRequest, `{"error": "INSUFFICIENT_FUND"}`, nil
	}
	return http.StatusConflict, `{"error": "in progress"}`, nil
}
