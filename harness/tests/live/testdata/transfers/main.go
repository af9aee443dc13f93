// Command transfers moves money between two accounts, and stores one payment for each key. MODE is a mistake, or a habit of right services, that no payment row shows.
package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

const (
	findSQL  = `SELECT id FROM payments WHERE key = $1`
	claimSQL = `INSERT INTO payments (id, key, cents) VALUES ($1, $2, $3) ON CONFLICT (key) DO NOTHING`
	idSQL    = `SELECT nextval('payments_id_seq')`
	moveSQL  = `UPDATE accounts SET cents = cents + CASE name WHEN 'shop' THEN $1::int ELSE -$1::int END`
	entrySQL = `INSERT INTO ledger (account, cents) VALUES ('ann', -$1::int), ('shop', $1)`
	tillSQL  = `UPDATE tills SET cents = cents + $1 WHERE id = (SELECT id FROM tills LIMIT 1 FOR UPDATE SKIP LOCKED)`
	bonusSQL = `UPDATE accounts SET cents = cents + 500, welcomed = true WHERE name = 'ann' AND NOT welcomed`
	priceSQL = `WITH used AS (UPDATE vouchers SET remaining = remaining - 1 WHERE remaining > 0 RETURNING 1) SELECT $1::int / (1 + count(*)) FROM used`
	takeSQL  = `UPDATE tills SET cents = cents + $1 WHERE id = 1`
	seatSQL  = `UPDATE seats SET sold = $1::int > 0 WHERE number = (SELECT number FROM seats WHERE NOT sold LIMIT 1 FOR UPDATE SKIP LOCKED)`
	nextSQL  = `UPDATE counters SET last = last + 1 RETURNING last`
)

var errPaid = errors.New("the key was paid before")

type service struct {
	pool  *pgxpool.Pool
	coins *redis.Client // nil without REDIS_URL
	mode  string

	each   string // SQL that every request executes, also a duplicate
	before string // SQL before the transaction, so that a duplicate or a retry executes it again
	once   string // SQL in the transaction
	after  string // SQL after the transaction, which no retry executes
	refuse string // SQL that is executed although the request is refused

	keysDir  string   // has a file for each completed key, and outlives the database
	answered sync.Map // ids by key, in the mode "remembers"
}

func main() {
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	s := &service{pool: pool, mode: os.Getenv("MODE"), each: os.Getenv("EACH"), before: os.Getenv("BEFORE"), once: os.Getenv("ONCE"), refuse: os.Getenv("REFUSE")}
	s.after, s.keysDir = os.Getenv("AFTER"), os.Getenv("KEYS_DIR")
	if url := os.Getenv("REDIS_URL"); url != "" {
		options, err := redis.ParseURL(url)
		if err != nil {
			log.Fatal(err)
		}
		s.coins = redis.NewClient(options)
		s.coins.Eval(context.Background(), `for n = 1, tonumber(ARGV[1]) or 0 do redis.call("SET", "other:" .. n, n) end`, nil, os.Getenv("OTHER_KEYS"))
		for n := range 1000 {
			s.coins.SAdd(context.Background(), "codes", n)
		}
	}
	if heartbeat := os.Getenv("HEARTBEAT"); heartbeat != "" {
		go func() {
			for range time.Tick(20 * time.Millisecond) {
				_, _ = pool.Exec(context.Background(), heartbeat)
			}
		}()
	}
	http.HandleFunc("POST /payments", s.handle)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func (s *service) handle(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Key   string `json:"key"`
		Cents int    `json:"cents"`
	}
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil || request.Key == "" {
		http.Error(w, `{"error": "a key and an amount, please"}`, http.StatusBadRequest)
		return
	}
	if s.each != "" || request.Cents < 0 {
		sql := s.each
		if request.Cents < 0 {
			sql = s.refuse
		}
		if _, err := s.pool.Exec(r.Context(), sql, pgx.NamedArgs{"key": request.Key}); err != nil {
			log.Println(err)
		}
		if request.Cents < 0 {
			http.Error(w, `{"error": "not enough"}`, http.StatusUnprocessableEntity)
			return
		}
	}
	answer := func(id int) {
		if s.mode == "redirects" {
			http.Redirect(w, r, fmt.Sprint("/receipts/", id), http.StatusSeeOther)
			return
		}
		body := fmt.Sprintf(`{"id": %d}`, id)
		w.Header().Set("Content-Length", strconv.Itoa(len(body))) // the client need not wait for the end of the handler
		w.WriteHeader(http.StatusCreated)
		_, _ = io.WriteString(w, body)
		_ = http.NewResponseController(w).Flush()
	}
	id, err := s.pay(context.WithoutCancel(r.Context()), request.Key, request.Cents, answer)
	if err != nil && s.mode == "saves-later" {
		go func() {
			for err != nil {
				time.Sleep(50 * time.Millisecond) // until the database is back
				_, err = s.pay(context.Background(), request.Key, request.Cents, answer)
			}
		}()
		answer(0)
		return
	}
	if errors.Is(err, errPaid) {
		http.Error(w, `{"error": "paid"}`, http.StatusConflict)
		return
	}
	if err != nil && s.mode == "graphql" {
		_, _ = io.WriteString(w, `{"errors": [{"message": "sorry"}], "data": null}`)
		return
	}
	if err != nil {
		log.Println(err)
		http.Error(w, `{"error": "sorry"}`, http.StatusServiceUnavailable)
		return
	}
	if s.mode != "answers-early" {
		answer(id)
	}
}

// pay does all of its work in one transaction, unless the mode is another.
func (s *service) pay(ctx context.Context, key string, cents int, answer func(id int)) (id int, err error) {
	if known, found := s.answered.Load(key); found {
		return known.(int), nil
	}
	if s.keysDir != "" {
		file := filepath.Join(s.keysDir, fmt.Sprintf("%x", sha256.Sum256([]byte(key))))
		if stored, err := os.Readlink(file); err == nil {
			return strconv.Atoi(stored)
		}
		defer func() { _ = os.Symlink(strconv.Itoa(id), file) }()
	}
	if s.mode == "coins-each" {
		s.coins.DecrBy(ctx, "coins:ann", int64(cents))
	}
	if s.mode == "tips" { // for each request, and for a payment
		if _, err := s.pool.Exec(ctx, takeSQL, 10); err != nil {
			return 0, err
		}
	}
	if err := s.pool.QueryRow(ctx, findSQL, key).Scan(&id); !errors.Is(err, pgx.ErrNoRows) {
		if s.mode == "conflicts" && err == nil {
			return id, errPaid
		}
		if s.mode == "answers-early" && err == nil {
			answer(id)
		}
		return id, err
	}
	next := idSQL
	if s.mode == "counts" { // its numbers have gaps
		next = nextSQL
	}
	if err := s.pool.QueryRow(ctx, next).Scan(&id); err != nil {
		return 0, err
	}
	switch before := map[string]string{"books-twice": entrySQL, "moves-twice": moveSQL, "moves-and-fails": moveSQL, "seats-twice": seatSQL}[s.mode]; {
	case before != "":
		if _, err := s.pool.Exec(ctx, before, cents); err != nil {
			return 0, err
		}
	case s.before != "":
		if _, err := s.pool.Exec(ctx, s.before, pgx.NamedArgs{"key": key}); err != nil {
			return 0, err
		}
	case s.mode == "coins-twice":
		if err := s.coins.DecrBy(ctx, "coins:ann", int64(cents)).Err(); err != nil {
			return 0, err
		}
	case s.mode == "coins-from-set":
		if err := s.coins.SPop(ctx, "codes").Err(); err != nil {
			return 0, err
		}
	case s.mode == "discounts-twice":
		if cents, err = discounted(ctx, s.pool, cents); err != nil {
			return 0, err
		}
	}
	claimed := true
	err = pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, claimSQL, id, key, cents)
		if claimed = tag.RowsAffected() == 1; err != nil || !claimed {
			if s.mode == "moves-and-fails" {
				return errors.New("another request has this key")
			}
			return err
		}
		if s.mode == "discounts" {
			if cents, err = discounted(ctx, tx, cents); err == nil {
				_, err = tx.Exec(ctx, `UPDATE payments SET cents = $2 WHERE id = $1`, id, cents)
			}
			if err != nil {
				return err
			}
		}
		for _, work := range []struct{ sql, not string }{{entrySQL, "books"}, {moveSQL, "moves"}} {
			if strings.HasPrefix(s.mode, work.not) {
				continue
			}
			if _, err := tx.Exec(ctx, work.sql, cents); err != nil {
				return err
			}
		}
		if s.once != "" {
			if _, err := tx.Exec(ctx, s.once); err != nil {
				return err
			}
		}
		if s.mode == "welcomes" {
			if _, err := tx.Exec(ctx, bonusSQL); err != nil {
				return err
			}
		}
		if s.mode == "tips" {
			if _, err := tx.Exec(ctx, takeSQL, cents); err != nil {
				return err
			}
		}
		if s.mode == "by-number" { // a duplicate that wins has another number
			if _, err := tx.Exec(ctx, `UPDATE tills SET cents = cents + $1 WHERE id = 1 + $2::int % 2`, cents, id); err != nil {
				return err
			}
		}
		if s.mode == "any-till" {
			if _, err := tx.Exec(ctx, tillSQL, cents); err != nil {
				return err
			}
		}
		if s.mode == "answers-early" {
			answer(id)
		}
		if s.mode == "remembers" { // the commit may still fail
			s.answered.Store(key, id)
		}
		return nil
	})
	if err == nil && claimed && s.after != "" {
		_, err = s.pool.Exec(ctx, s.after, pgx.NamedArgs{"key": key})
	}
	if err == nil && s.mode == "books-later" {
		_, err = s.pool.Exec(ctx, entrySQL, cents)
	}
	if err == nil && !claimed && s.mode == "counts-conflicts" {
		_, err = s.pool.Exec(ctx, `UPDATE stats SET conflicts = conflicts + 1`)
	}
	if err == nil && !claimed {
		err = s.pool.QueryRow(ctx, findSQL, key).Scan(&id)
	}
	return id, err
}

// discounted puts an amount into the till, or half of it while there are vouchers.
func discounted(ctx context.Context, db interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}, cents int,
) (paid int, err error) {
	if err := db.QueryRow(ctx, priceSQL, cents).Scan(&paid); err != nil {
		return 0, err
	}
	_, err = db.Exec(ctx, takeSQL, paid)
	return paid, err
}
