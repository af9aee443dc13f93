package idempotency

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/redis/go-redis/v9"
)

// RedisClaimer claims by SET NX in Redis. The database has only records of requests that have ended. If Redis loses its data, two requests can
// execute under one key at once: the record's unique constraint then lets only one of them commit.
type RedisClaimer struct {
	*InsertClaimer
	Redis *redis.Client
}

// Claim implements Claimer. It looks for a record after it has the lock, because the lock's last holder may have written one.
func (c *RedisClaimer) Claim(ctx context.Context, req *Request) (*Claim, error) {
	lock := redisLock{client: c.Redis, name: lockName(req), value: req.Hash + " " + uuid.NewString()}
	locked, err := c.Redis.SetNX(ctx, lock.name, lock.value, c.StaleAfter).Result()
	if err != nil {
		return nil, fmt.Errorf("claim key in Redis: %w", err)
	}
	if !locked {
		return nil, nil
	}
	rec, err := c.InsertClaimer.Read(ctx, req, nil)
	if err != nil || (rec != nil && req.Scope.UserID != nil) {
		lock.release(ctx)
		return nil, err
	}
	return &Claim{LockedAt: time.Now(), Completer: redisCompleter{c.Store, req}, Release: func() { lock.release(ctx) }}, nil
}

// Read implements Claimer. A claim in flight is in Redis only.
func (c *RedisClaimer) Read(ctx context.Context, req *Request, audit Auditor) (*Record, error) {
	rec, err := c.InsertClaimer.Read(ctx, req, audit)
	if rec != nil || err != nil {
		return rec, err
	}
	value, err := c.Redis.Get(ctx, lockName(req)).Result()
	switch {
	case errors.Is(err, redis.Nil):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read claim in Redis: %w", err)
	}
	hash, _, _ := strings.Cut(value, " ")
	return &Record{Hash: hash, Status: InFlight}, nil
}

// lockName contains key and scope, like the record's unique constraint. Service calls never conflict, so each has a name of its own.
func lockName(req *Request) string {
	user := "service " + uuid.NewString()
	if req.Scope.UserID != nil {
		user = fmt.Sprint("user ", *req.Scope.UserID)
	}
	return fmt.Sprintf("idempotency %s %s %s", req.Key, user, req.Scope.Endpoint)
}

// redisLock is a lock with the value that its holder wrote.
type redisLock struct {
	client      *redis.Client
	name, value string
}

// releaseScript removes a lock only if its holder still has it.
var releaseScript = redis.NewScript(`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`)

// releaseTime bounds a release. A lock that could not be released expires.
const releaseTime = 250 * time.Millisecond

func (l redisLock) release(ctx context.Context) {
	ctx, cancel := withCleanupTime(ctx, releaseTime)
	defer cancel()
	_ = releaseScript.Run(ctx, l.client, []string{l.name}, l.value).Err()
}

// redisCompleter inserts the record when the request has ended.
type redisCompleter struct {
	store DB
	req   *Request
}

const insertEndedSQL = `
INSERT INTO idempotency_keys (idem_key, scope_user_id, scope_endpoint, request_hash, expires_at, status, response_code, response_body)
VALUES ($1, $2, $3, $4, NOW() + $5::interval, $6, $7, $8)
ON CONFLICT DO NOTHING`

// Complete implements Completer. If there is a record already, another request has committed first.
func (c redisCompleter) Complete(b *pgx.Batch, _ *Claim, req *Request, resp *Response) {
	b.Queue(insertEndedSQL, c.args(Completed, resp, StoredBody(req, resp))...).Exec(func(tag pgconn.CommandTag) error {
		if tag.RowsAffected() != 1 {
			return ErrFenced
		}
		return nil
	})
}

// Fail implements Completer.
func (c redisCompleter) Fail(ctx context.Context, _ *Claim, resp *Response) error {
	if _, err := c.store.Exec(ctx, insertEndedSQL, c.args(Failed, resp, nil)...); err != nil {
		return fmt.Errorf("store failure of key: %w", err)
	}
	return nil
}

func (c redisCompleter) args(status Status, resp *Response, body any) []any {
	r := c.req
	return []any{r.Key, r.Scope.UserID, r.Scope.Endpoint, r.Hash, r.Route.TTL, status, resp.Status, body}
}
