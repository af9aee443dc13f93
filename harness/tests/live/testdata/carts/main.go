// Command carts is a small shop whose requests need others before them: a user logs in, creates a cart, and pays it. The key is in the body. Sessions
// are in Redis, and a second process, started with -worker, books the payments.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

type shop struct {
	db       *pgxpool.Pool
	sessions *redis.Client
	broken   bool // it pays again for each duplicate
}

func main() {
	worker := flag.Bool("worker", false, "book payments")
	flag.Parse()
	ctx := context.Background()
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	if *worker {
		if err := db.Ping(ctx); err != nil {
			log.Fatal(err)
		}
		book(ctx, db)
	}
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	s := shop{db: db, sessions: redis.NewClient(options), broken: os.Getenv("BROKEN") == "true"}
	http.HandleFunc("POST /login", s.login)
	http.HandleFunc("POST /carts", s.create)
	http.HandleFunc("POST /carts/{cart}/pay", s.pay)
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}

// book books payments until the process is stopped.
func book(ctx context.Context, db *pgxpool.Pool) {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", os.Getenv("PORT")))
	if err != nil {
		log.Fatal(err)
	}
	defer listener.Close()
	log.Print("the worker is ready")
	for range time.Tick(20 * time.Millisecond) {
		_, err := db.Exec(ctx, `WITH taken AS (DELETE FROM jobs WHERE payment IN (SELECT payment FROM jobs ORDER BY payment LIMIT 50 FOR UPDATE SKIP LOCKED) RETURNING payment)
			INSERT INTO bookings (payment) SELECT payment FROM taken`)
		if err != nil {
			log.Print(err)
		}
	}
}

func (s shop) login(w http.ResponseWriter, r *http.Request) {
	var in struct{ Name string }
	if json.NewDecoder(r.Body).Decode(&in) != nil || in.Name == "" {
		answer(w, http.StatusBadRequest, `{"error": "name is missing"}`)
		return
	}
	session := uuid.NewString()
	if err := s.sessions.Set(r.Context(), session, in.Name, 0).Err(); err != nil {
		answer(w, http.StatusServiceUnavailable, `{"error": "no sessions"}`)
		return
	}
	answer(w, http.StatusOK, fmt.Sprintf(`{"session": {"tokens": ["%s"]}}`, session))
}

// user is the user of a request; "" if nobody is logged in.
func (s shop) user(r *http.Request) string {
	name, _ := s.sessions.Get(r.Context(), strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")).Result()
	return name
}

func (s shop) create(w http.ResponseWriter, r *http.Request) {
	var cart int64
	user := s.user(r)
	if user == "" {
		answer(w, http.StatusUnauthorized, `{"error": "log in first"}`)
		return
	}
	if err := s.db.QueryRow(r.Context(), "INSERT INTO carts (owner) VALUES ($1) RETURNING id", user).Scan(&cart); err != nil {
		answer(w, http.StatusServiceUnavailable, `{"error": "no database"}`)
		return
	}
	w.Header().Set("Location", "/carts/"+strconv.FormatInt(cart, 10))
	answer(w, http.StatusCreated, "{}")
}

var errNotYours = errors.New("this cart is not yours")

func (s shop) pay(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	var in struct {
		Amount  int
		Payment struct {
			RequestID string `json:"request_id"`
		}
	}
	user := s.user(r)
	if user == "" {
		answer(w, http.StatusUnauthorized, `{"error": "log in first"}`)
		return
	}
	if json.Unmarshal(body, &in) != nil || uuid.Validate(in.Payment.RequestID) != nil {
		answer(w, http.StatusBadRequest, `{"error": "payment.request_id must be a UUID"}`)
		return
	}
	key, request := in.Payment.RequestID, r.URL.Path+" "+strconv.Itoa(in.Amount)
	if s.broken {
		key = uuid.NewString()
	}
	var earlier, stored string
	err := pgx.BeginFunc(r.Context(), s.db, func(tx pgx.Tx) error {
		claimed, err := tx.Exec(r.Context(), "INSERT INTO keys (key, owner, request) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING", key, user, request)
		if err != nil {
			return err
		}
		if claimed.RowsAffected() == 0 { // a duplicate waits for the first request
			return tx.QueryRow(r.Context(), "SELECT request, answer FROM keys WHERE key = $1 AND owner = $2", key, user).Scan(&earlier, &stored)
		}
		var payment int64
		err = tx.QueryRow(r.Context(), "INSERT INTO payments (cart, request_id, amount) SELECT id, $3, $4 FROM carts WHERE id = $1 AND owner = $2 RETURNING id",
			r.PathValue("cart"), user, in.Payment.RequestID, in.Amount).Scan(&payment)
		if errors.Is(err, pgx.ErrNoRows) {
			return errNotYours
		}
		if err != nil {
			return err
		}
		if _, err := tx.Exec(r.Context(), "INSERT INTO jobs VALUES ($1)", payment); err != nil {
			return err
		}
		earlier, stored = request, fmt.Sprintf(`{"payment": %d}`, payment)
		_, err = tx.Exec(r.Context(), "UPDATE keys SET answer = $3 WHERE key = $1 AND owner = $2", key, user, stored)
		return err
	})
	switch {
	case errors.Is(err, errNotYours):
		answer(w, http.StatusNotFound, `{"error": "this cart is not yours"}`)
	case err != nil:
		answer(w, http.StatusServiceUnavailable, `{"error": "no database"}`)
	case earlier != request:
		answer(w, http.StatusUnprocessableEntity, `{"error": "the key was used for another request"}`)
	default:
		answer(w, http.StatusCreated, stored)
	}
}

func answer(w http.ResponseWriter, status int, body string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = io.Copy(w, bytes.NewReader([]byte(body)))
}
