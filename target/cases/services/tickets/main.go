// Command tickets sells tickets. Redis has the lock of a key and its answer, PostgreSQL the ticket, and a payment provider takes the money. Each step can be
// repeated: the table and the provider know the key. With BUG=name it makes one mistake.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

const (
	lockLives   = 5 * time.Second
	answerLives = 24 * time.Hour
)

// box is a ticket office. Mistakes replace its parts.
type box struct {
	db       *pgxpool.Pool
	redis    *redis.Client
	provider string

	sell    func(ctx context.Context, key string) (answer string, err error)            // everything for one request
	claim   func(ctx context.Context, key string) (release func(), err error)           // takes the lock of a key; errBusy if another request has it
	reserve func(ctx context.Context, db querier, key string) (ticket int64, err error) // writes the ticket
	charge  func(ctx context.Context, key string) (charge string, err error)            // takes the money
}

type querier interface {
	QueryRow(ctx context.Context, sql string, arguments ...any) pgx.Row
}

var errBusy = errors.New("a request with this key is being worked on")

func main() {
	db, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	options.MaxRetries = -1 // the client of this service tries again
	b := &box{db: db, redis: redis.NewClient(options), provider: os.Getenv("PAYMENT_URL")}
	b.sell, b.claim, b.reserve, b.charge = b.sellOnce, b.lock, reserveOnce, b.chargeOnce
	if name := os.Getenv("BUG"); name != "" {
		mistake, known := mistakes[name]
		if !known {
			log.Fatalf("BUG=%s is unknown", name)
		}
		mistake(b)
	}
	http.HandleFunc("POST /tickets", b.handle)
	log.Fatal(http.ListenAndServe(net.JoinHostPort("127.0.0.1", os.Getenv("PORT")), nil))
}

func (b *box) handle(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	status, body := http.StatusCreated, ""
	key := r.Header.Get("Idempotency-Key")
	if key == "" {
		status, body = http.StatusBadRequest, `{"error": "Idempotency-Key is missing"}`
	} else if answer, err := b.sell(r.Context(), key); errors.Is(err, errBusy) {
		status, body = http.StatusConflict, fmt.Sprintf(`{"error": %q}`, err)
	} else if err != nil {
		log.Print(err)
		status, body = http.StatusServiceUnavailable, `{"error": "try again"}`
	} else {
		body = answer
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, body)
}

func (b *box) sellOnce(ctx context.Context, key string) (string, error) {
	if answer, err := b.stored(ctx, key); answer != "" || err != nil {
		return answer, err
	}
	release, err := b.claim(ctx, key)
	if err != nil {
		return "", err
	}
	defer release()
	if answer, err := b.stored(ctx, key); answer != "" || err != nil { // of a request that has ended meanwhile
		return answer, err
	}
	return b.work(ctx, key)
}

// work can be repeated from any point.
func (b *box) work(ctx context.Context, key string) (string, error) {
	ticket, err := b.reserve(ctx, b.db, key)
	if err != nil {
		return "", err
	}
	charge, err := b.charge(ctx, key)
	if err != nil {
		return "", err
	}
	if _, err := b.db.Exec(ctx, "UPDATE tickets SET charge = $2 WHERE id = $1", ticket, charge); err != nil {
		return "", err
	}
	answer := answerFor(ticket)
	return answer, b.redis.Set(ctx, "answer:"+key, answer, answerLives).Err()
}

func answerFor(ticket int64) string { return fmt.Sprintf(`{"ticket": %d}`, ticket) }

// stored is the answer of an earlier request; "" for none.
func (b *box) stored(ctx context.Context, key string) (string, error) {
	answer, err := b.redis.Get(ctx, "answer:"+key).Result()
	if errors.Is(err, redis.Nil) {
		return "", nil
	}
	return answer, err
}

// unlock deletes a lock if it is still that of its owner.
const unlock = `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0`

func (b *box) lock(ctx context.Context, key string) (release func(), err error) {
	owner := uuid.NewString()
	taken, err := b.redis.SetNX(ctx, "lock:"+key, owner, lockLives).Result()
	if err != nil {
		return nil, err
	}
	if !taken {
		return nil, errBusy
	}
	return func() { b.redis.Eval(context.WithoutCancel(ctx), unlock, []string{"lock:" + key}, owner) }, nil
}

func reserveOnce(ctx context.Context, db querier, key string) (ticket int64, err error) {
	err = db.QueryRow(ctx, "INSERT INTO tickets (key, once) VALUES ($1, $1) ON CONFLICT (once) DO UPDATE SET once = excluded.once RETURNING id", key).Scan(&ticket)
	return ticket, err
}

func (b *box) chargeOnce(ctx context.Context, key string) (charge string, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, b.provider+"/v1/charges", strings.NewReader(`{"amount_cents": 2500, "plan": "ticket", "user_id": 1}`))
	if err != nil {
		return "", err
	}
	r.Header.Set("Idempotency-Key", key)
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusCreated {
		return "", fmt.Errorf("the provider answered %d", resp.StatusCode)
	}
	var made struct{ ID string }
	err = json.NewDecoder(resp.Body).Decode(&made)
	return made.ID, err
}
