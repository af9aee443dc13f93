// Command locks is a payment service that claims keys in Redis and keeps the payments in PostgreSQL, or in Redis too. CLAIM says how it claims.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

type service struct {
	db    *pgxpool.Pool
	redis *redis.Client
	claim func(ctx context.Context, key string) (mine bool, release func()) // takes the lock of a key
	once  bool                                                              // the table has a unique constraint
	owned func(ctx context.Context, key string) bool                        // whether the lock is still there after the work; nil: it does not matter
	save  func(ctx context.Context, key string) (id int64, err error)
}

func main() {
	ctx := context.Background()
	s := &service{redis: redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS_ADDR")})}
	s.save = s.inRedis
	if os.Getenv("PAYMENTS") != "redis" {
		db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
		if err != nil {
			log.Fatal(err)
		}
		s.db = db
		s.save = s.inPostgreSQL
	}
	lives := 5 * time.Second
	if text := os.Getenv("LOCK_LIVES"); text != "" {
		var err error
		if lives, err = time.ParseDuration(text); err != nil {
			log.Fatal(err)
		}
	}
	del := func(key string) func() { return func() { s.redis.Del(ctx, key) } }
	how := os.Getenv("CLAIM")
	switch how {
	case "get-then-set": // two requests may both find nothing
		s.claim = func(ctx context.Context, key string) (bool, func()) {
			if s.redis.Get(ctx, key).Val() != "" {
				return false, func() {}
			}
			s.redis.Set(ctx, key, "taken", 0)
			return true, del(key)
		}
	case "lock-that-expires": // the work may take longer than the lock lives
		s.claim = func(ctx context.Context, key string) (bool, func()) {
			return s.redis.SetNX(ctx, key, "taken", lives).Val(), func() {}
		}
	case "lock-that-stays": // after a crash too
		s.claim = func(ctx context.Context, key string) (bool, func()) {
			return s.redis.SetNX(ctx, key, "taken", 0).Val(), func() {}
		}
	case "lock-of-another": // whoever leaves deletes the lock, also if it never had it
		s.claim = func(ctx context.Context, key string) (bool, func()) {
			return s.redis.SetNX(ctx, key, "taken", 0).Val(), del(key)
		}
	case "constraint": // the lock only saves work; the table decides
		s.once = true
		s.claim = func(ctx context.Context, key string) (bool, func()) {
			owner := uuid.NewString()
			return s.redis.SetNX(ctx, key, owner, lives).Val(), func() {
				s.redis.Eval(ctx, `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0`, []string{key}, owner)
			}
		}
	case "lock-that-is-waited-for": // each attempt writes the time; a request that has lost its lock gives up
		s.once = true
		s.claim = func(ctx context.Context, key string) (bool, func()) {
			owner := uuid.NewString()
			for !s.redis.SetNX(ctx, key, fmt.Sprint(owner, " ", time.Now().UnixMicro()), lives).Val() {
				select {
				case <-time.After(10 * time.Millisecond):
				case <-ctx.Done():
					return false, func() {}
				}
			}
			return true, del(key)
		}
		s.owned = func(ctx context.Context, key string) bool { return s.redis.Exists(ctx, key).Val() == 1 }
	default:
		log.Fatalf("CLAIM=%s is unknown", how)
	}
	http.HandleFunc("POST /payments", s.pay)
	http.HandleFunc("GET /payments", s.list)
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}

func (s *service) pay(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	ctx, key := r.Context(), r.Header.Get("Idempotency-Key")
	answer := func(status int, body string) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
	if key == "" {
		answer(http.StatusBadRequest, `{"error": "Idempotency-Key is missing"}`)
		return
	}
	stored := "answer:" + key
	if earlier := s.redis.Get(ctx, stored).Val(); earlier != "" {
		answer(http.StatusCreated, earlier)
		return
	}
	mine, release := s.claim(ctx, "lock:"+key)
	defer release()
	if !mine {
		answer(http.StatusConflict, `{"error": "a request with this key is being worked on"}`)
		return
	}
	id, err := s.save(ctx, key)
	if err != nil {
		answer(http.StatusInternalServerError, `{"error": "no database"}`)
		return
	}
	if s.owned != nil && !s.owned(ctx, "lock:"+key) {
		answer(http.StatusServiceUnavailable, `{"error": "this took too long"}`)
		return
	}
	body := fmt.Sprintf(`{"payment": %d}`, id)
	s.redis.Set(ctx, stored, body, 24*time.Hour)
	answer(http.StatusCreated, body)
}

func (s *service) inPostgreSQL(ctx context.Context, key string) (id int64, err error) {
	insert := "INSERT INTO payments (key, amount) VALUES ($1, 10) RETURNING id"
	if s.once {
		insert = "INSERT INTO payments (key, amount, once) VALUES ($1, 10, $1) ON CONFLICT (once) DO UPDATE SET once = excluded.once RETURNING id"
	}
	err = s.db.QueryRow(ctx, insert, key).Scan(&id)
	return id, err
}

func (s *service) inRedis(ctx context.Context, key string) (id int64, err error) {
	return s.redis.RPush(ctx, "payments", key).Result()
}

// list answers with the payments in Redis.
func (s *service) list(w http.ResponseWriter, r *http.Request) {
	payments := []map[string]any{}
	for i, key := range s.redis.LRange(r.Context(), "payments", 0, -1).Val() {
		payments = append(payments, map[string]any{"id": i + 1, "key": key})
	}
	_ = json.NewEncoder(w).Encode(payments)
}
