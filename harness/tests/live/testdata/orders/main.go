// Command orders is a small order service as somebody else might have written it, with its own tables and variables: in several ways that are
// right, and in one that is not.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

type service struct {
	pool  *pgxpool.Pool
	redis *redis.Client // where the modes that claim there do so
	place func(ctx context.Context, key string, o order) (status int, answer string, err error)
	mu    sync.Mutex // held while one-by-one places an order
	atIt  int        // status for a duplicate while the first request runs

	orders atomic.Int64 // that crash has begun
}

type order struct {
	Item      string `json:"item"`
	Quantity  int    `json:"quantity"`
	Reference string `json:"reference"`
}

const (
	findSQL     = `SELECT id FROM shop_orders WHERE request_key = $1`
	insertSQL   = `INSERT INTO shop_orders (request_key, reference, item, quantity) VALUES ($1, $2, $3, $4) RETURNING id`
	claimSQL    = `INSERT INTO claims (request_key, item) VALUES ($1, $2) ON CONFLICT DO NOTHING`
	completeSQL = `UPDATE claims SET order_id = $2 WHERE request_key = $1`
	claimedSQL  = `SELECT item, order_id FROM claims WHERE request_key = $1`
)

var queuedFor = flag.Duration("queued-for", 400*time.Millisecond, "how long after its answer a queued order is placed")

var (
	loadsFor = flag.Duration("loads-for", 0, "how long the first request waits, as for a framework that loads its code")
	load     = sync.OnceFunc(func() { time.Sleep(*loadsFor) })
)

func main() {
	mode := flag.String("mode", "transaction", "check-then-insert, one-by-one, claim-first, complete-late, claim-in-redis, race-in-redis, listen, deaf, queue, queue-unclaimed, crash, commit-later or transaction")
	simple := flag.Bool("simple", false, "use the simple protocol")
	busy := flag.Bool("busy", false, "have jobs of its own beside requests")
	atIt := flag.Int("in-flight", http.StatusConflict, "status for a duplicate while the first request runs")
	flag.Parse()
	if err := run(*mode, *simple, *busy, *atIt); err != nil {
		log.Fatal(err)
	}
}

func run(mode string, simple, busy bool, atIt int) error {
	config, err := pgxpool.ParseConfig(os.Getenv("SHOP_DATABASE"))
	if err != nil {
		return err
	}
	if simple {
		config.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeSimpleProtocol
	}
	if busy { // a pool that sets up and looks after each connection
		config.PrepareConn = func(ctx context.Context, conn *pgx.Conn) (bool, error) {
			_, err := conn.Exec(ctx, "SET statement_timeout = '30s'")
			if err == nil {
				_, err = conn.Exec(ctx, "SELECT 1")
			}
			return err == nil, err
		}
	}
	s := &service{atIt: atIt}
	if s.pool, err = pgxpool.NewWithConfig(context.Background(), config); err != nil {
		return err
	}
	s.place = map[string]func(context.Context, string, order) (int, string, error){
		"check-then-insert": s.checkThenInsert, "one-by-one": s.oneByOne, "claim-first": s.claimFirst, "complete-late": s.completeLate,
		"claim-in-redis": s.claimInRedis, "race-in-redis": s.raceInRedis, "transaction": s.inTransaction,
		"commit-later": s.commitLater, "crash": s.crash, "listen": s.listen, "deaf": s.deaf, "queue": s.queue, "queue-unclaimed": s.queueUnclaimed,
	}[mode]
	if address := os.Getenv("SHOP_REDIS"); address != "" {
		s.redis = redis.NewClient(&redis.Options{Addr: address})
	}
	if busy {
		go s.beat()
	}
	http.HandleFunc("POST /orders", s.order)
	http.HandleFunc("GET /up", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "up") })
	return http.ListenAndServe("127.0.0.1:"+os.Getenv("SHOP_PORT"), nil)
}

// beat is a job: it would come between any two statements of a request.
func (s *service) beat() {
	for range time.Tick(40 * time.Millisecond) {
		_, _ = s.pool.Exec(context.Background(), "UPDATE heartbeat SET at = now()")
	}
}

func (s *service) order(w http.ResponseWriter, r *http.Request) {
	load()
	var o order
	key := strings.Trim(r.Header.Get("X-Request-Key"), `"`)
	if err := json.NewDecoder(r.Body).Decode(&o); err != nil || key == "" || r.Header.Get("X-Tenant") != "acme" {
		http.Error(w, "a key, a tenant and an order, please", http.StatusBadRequest)
		return
	}
	status, answer, err := s.place(r.Context(), key, o)
	if err != nil {
		log.Println(err)
		status, answer = http.StatusInternalServerError, "sorry"
	}
	w.WriteHeader(status)
	fmt.Fprintln(w, answer)
}

// checkThenInsert is wrong: two requests may both find nothing.
func (s *service) checkThenInsert(ctx context.Context, key string, o order) (int, string, error) {
	var id int64
	err := s.pool.QueryRow(ctx, findSQL, key).Scan(&id)
	if err == nil {
		return http.StatusOK, fmt.Sprint(id), nil
	}
	if err != pgx.ErrNoRows {
		return 0, "", err
	}
	err = s.pool.QueryRow(ctx, insertSQL, key, o.Reference, o.Item, o.Quantity).Scan(&id)
	return http.StatusCreated, fmt.Sprint(id), err
}

// oneByOne is right in one process: a lock in its memory keeps requests apart, and not those of another process.
func (s *service) oneByOne(ctx context.Context, key string, o order) (int, string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.checkThenInsert(ctx, key, o)
}

// claimFirst commits its claim, so that a duplicate is told at once to come again.
func (s *service) claimFirst(ctx context.Context, key string, o order) (int, string, error) {
	tag, err := s.pool.Exec(ctx, claimSQL, key, o.Item)
	if err != nil {
		return 0, "", err
	}
	if tag.RowsAffected() == 0 {
		return s.again(ctx, s.pool, key, o)
	}
	var id int64
	err = pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, insertSQL, key, o.Reference, o.Item, o.Quantity).Scan(&id); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, completeSQL, key, id)
		return err
	})
	return http.StatusCreated, fmt.Sprint(id), err
}

// completeLate completes its claim when it has answered, so that a duplicate is told to come again for a moment longer.
func (s *service) completeLate(ctx context.Context, key string, o order) (int, string, error) {
	tag, err := s.pool.Exec(ctx, claimSQL, key, o.Item)
	if err != nil {
		return 0, "", err
	}
	if tag.RowsAffected() == 0 {
		return s.again(ctx, s.pool, key, o)
	}
	var id int64
	if err := s.pool.QueryRow(ctx, insertSQL, key, o.Reference, o.Item, o.Quantity).Scan(&id); err != nil {
		return 0, "", err
	}
	time.AfterFunc(30*time.Millisecond, func() {
		if _, err := s.pool.Exec(context.Background(), completeSQL, key, id); err != nil {
			log.Println(err)
		}
	})
	return http.StatusCreated, fmt.Sprint(id), nil
}

// listen tells a duplicate when the first request is done: it waits for a notification.
func (s *service) listen(ctx context.Context, key string, o order) (int, string, error) {
	return s.untilNotified(ctx, key, o, true)
}

// deaf looks for the order before it listens. If the notification comes in between, the duplicate waits until it gives up, and places the order again.
func (s *service) deaf(ctx context.Context, key string, o order) (int, string, error) {
	return s.untilNotified(ctx, key, o, false)
}

func (s *service) untilNotified(ctx context.Context, key string, o order, early bool) (int, string, error) {
	channel := pgx.Identifier{"done " + key}.Sanitize()
	tag, err := s.pool.Exec(ctx, claimSQL, key, o.Item)
	if err != nil {
		return 0, "", err
	}
	place := func() (int, string, error) {
		var id int64
		err := pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
			if err := tx.QueryRow(ctx, insertSQL, key, o.Reference, o.Item, o.Quantity).Scan(&id); err != nil {
				return err
			}
			if _, err := tx.Exec(ctx, completeSQL, key, id); err != nil {
				return err
			}
			_, err := tx.Exec(ctx, "NOTIFY "+channel)
			return err
		})
		return http.StatusCreated, fmt.Sprint(id), err
	}
	if tag.RowsAffected() == 1 {
		return place()
	}
	conn, err := s.pool.Acquire(ctx)
	if err != nil {
		return 0, "", err
	}
	defer conn.Release()
	listen := func() error { _, err := conn.Exec(ctx, "LISTEN "+channel); return err }
	defer func() { _, _ = conn.Exec(ctx, "UNLISTEN *") }()
	if early {
		if err := listen(); err != nil {
			return 0, "", err
		}
	}
	if status, answer, err := s.again(ctx, conn, key, o); err != nil || answer != "still at it" {
		return status, answer, err
	}
	if !early {
		if err := listen(); err != nil {
			return 0, "", err
		}
	}
	patience, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	for {
		told, err := conn.Conn().WaitForNotification(patience)
		if err != nil && !early {
			return place()
		}
		if err == nil && told.Channel != "done "+key { // an earlier request on this connection did not wait for it
			continue
		}
		if status, answer, err := s.again(ctx, conn, key, o); err != nil || answer != "still at it" || patience.Err() != nil {
			return status, answer, err
		}
	}
}

// commitLater is wrong: it answers before it knows that the order is committed.
func (s *service) commitLater(ctx context.Context, key string, o order) (int, string, error) {
	ctx = context.WithoutCancel(ctx)
	tx, err := s.pool.Begin(ctx)
	if err != nil {
		return 0, "", err
	}
	later := func(end func(context.Context) error) {
		time.AfterFunc(2*time.Millisecond, func() {
			if err := end(ctx); err != nil {
				log.Println(err)
			}
		})
	}
	tag, err := tx.Exec(ctx, claimSQL, key, o.Item)
	if err == nil && tag.RowsAffected() == 0 {
		defer later(tx.Rollback)
		return s.again(ctx, tx, key, o)
	}
	var id int64
	if err == nil {
		err = tx.QueryRow(ctx, insertSQL, key, o.Reference, o.Item, o.Quantity).Scan(&id)
	}
	if err == nil {
		_, err = tx.Exec(ctx, completeSQL, key, id)
	}
	if err != nil {
		later(tx.Rollback)
		return 0, "", err
	}
	later(tx.Commit)
	return http.StatusCreated, fmt.Sprint(id), nil
}

// crash is right until its process ends, at the twentieth order.
func (s *service) crash(ctx context.Context, key string, o order) (int, string, error) {
	if s.orders.Add(1) == 20 {
		go panic("error: the printer is out of paper")
	}
	return s.inTransaction(ctx, key, o)
}

// queue answers first, and places the order a moment later. A duplicate is answered alike.
func (s *service) queue(ctx context.Context, key string, o order) (int, string, error) {
	tag, err := s.pool.Exec(ctx, claimSQL, key, o.Item)
	if err == nil && tag.RowsAffected() == 1 {
		s.placeLater(key, o)
	}
	return http.StatusAccepted, "accepted", err
}

// queueUnclaimed is wrong: it looks for the order, which a duplicate cannot find yet.
func (s *service) queueUnclaimed(ctx context.Context, key string, o order) (int, string, error) {
	var id int64
	err := s.pool.QueryRow(ctx, findSQL, key).Scan(&id)
	if err == pgx.ErrNoRows {
		s.placeLater(key, o)
		err = nil
	}
	return http.StatusAccepted, "accepted", err
}

func (s *service) placeLater(key string, o order) {
	time.AfterFunc(*queuedFor, func() {
		if _, err := s.pool.Exec(context.Background(), insertSQL, key, o.Reference, o.Item, o.Quantity); err != nil {
			log.Println(err)
		}
	})
}

// inTransaction claims and acts in one transaction, so that a duplicate waits for its end.
func (s *service) inTransaction(ctx context.Context, key string, o order) (status int, answer string, err error) {
	err = pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, claimSQL, key, o.Item)
		if err == nil && tag.RowsAffected() == 0 {
			status, answer, err = s.again(ctx, tx, key, o)
			return err
		}
		var id int64
		if err == nil {
			err = tx.QueryRow(ctx, insertSQL, key, o.Reference, o.Item, o.Quantity).Scan(&id)
		}
		if err == nil {
			_, err = tx.Exec(ctx, completeSQL, key, id)
		}
		status, answer = http.StatusCreated, fmt.Sprint(id)
		return err
	})
	return status, answer, err
}

// claimInRedis is right. A duplicate is answered without a statement.
func (s *service) claimInRedis(ctx context.Context, key string, o order) (int, string, error) {
	switch claimed, err := s.redis.SetNX(ctx, key, "", time.Hour).Result(); {
	case err != nil:
		return 0, "", err
	case !claimed:
		return s.fromRedis(ctx, key)
	}
	return s.insertForRedis(ctx, key, o)
}

// raceInRedis is wrong: it looks into Redis and then claims there, between two statements.
func (s *service) raceInRedis(ctx context.Context, key string, o order) (int, string, error) {
	var now time.Time
	if err := s.pool.QueryRow(ctx, "SELECT at FROM heartbeat").Scan(&now); err != nil {
		return 0, "", err
	}
	if taken, err := s.redis.Exists(ctx, key).Result(); err != nil || taken > 0 {
		if err != nil {
			return 0, "", err
		}
		return s.fromRedis(ctx, key)
	}
	if err := s.redis.Set(ctx, key, "", time.Hour).Err(); err != nil {
		return 0, "", err
	}
	return s.insertForRedis(ctx, key, o)
}

func (s *service) fromRedis(ctx context.Context, key string) (int, string, error) {
	id, err := s.redis.Get(ctx, key).Result()
	if id == "" {
		return s.atIt, "still at it", err
	}
	return http.StatusOK, id, err
}

func (s *service) insertForRedis(ctx context.Context, key string, o order) (int, string, error) {
	var id int64
	if err := s.pool.QueryRow(ctx, insertSQL, key, o.Reference, o.Item, o.Quantity).Scan(&id); err != nil {
		return 0, "", err
	}
	return http.StatusCreated, fmt.Sprint(id), s.redis.Set(ctx, key, id, time.Hour).Err()
}

type querier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// again answers who comes with a key that is taken.
func (s *service) again(ctx context.Context, q querier, key string, o order) (int, string, error) {
	var item string
	var id *int64
	switch err := q.QueryRow(ctx, claimedSQL, key).Scan(&item, &id); {
	case err != nil:
		return 0, "", err
	case item != o.Item:
		return http.StatusUnprocessableEntity, "the key was used for something else", nil
	case id == nil:
		return s.atIt, "still at it", nil
	}
	return http.StatusOK, fmt.Sprint(*id), nil
}
