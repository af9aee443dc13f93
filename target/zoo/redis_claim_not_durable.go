package zoo

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/target/idempotency"
)

// RedisAddressVariable is the environment variable with the host:port of the Redis that some variants need.
const RedisAddressVariable = "IDEMSTORM_REDIS_ADDR"

var redisClaimNotDurable = Variant{
	Name:  "redis-claim-not-durable",
	Class: "claims in a store that forgets",
	Story: "SET NX in Redis decides which request executes. It is fast, shared by all replicas, and expires by itself. But this Redis is " +
		"a cache without persistence: after a restart every key is new, and retries execute again.",
	Seen:      "dataelement/Clawith#934: deduplication by SET NX alone fails when Redis restarts",
	Invariant: "at-most-once",
	Scenario:  "redis-restart",
	Parts: func(p idempotency.Parts) idempotency.Parts {
		p.Claimer = lockClaimer{reference(p), redisLockStore{newRedis()}}
		return p
	},
	Prepare: pingRedis,
}

func newRedis() *redis.Client {
	return redis.NewClient(&redis.Options{Addr: os.Getenv(RedisAddressVariable), ContextTimeoutEnabled: true, DisableIdentity: true})
}

// pingRedis reports a missing Redis at the start, not only by a 503 to each request.
func pingRedis(ctx context.Context, _ *pgxpool.Pool) error {
	client := newRedis()
	defer client.Close()
	if err := client.Ping(ctx).Err(); err != nil {
		return fmt.Errorf("reach the Redis at %s=%q: %w", RedisAddressVariable, client.Options().Addr, err)
	}
	return nil
}

type redisLockStore struct{ client *redis.Client }

func (r redisLockStore) lock(ctx context.Context, name string, hold time.Duration) (bool, error) {
	locked, err := r.client.SetNX(ctx, name, "locked", hold).Result()
	if err != nil {
		return false, fmt.Errorf("lock in Redis: %w", err)
	}
	return locked, nil
}

func (r redisLockStore) hold(ctx context.Context, name string, hold time.Duration) error {
	return r.client.PExpire(ctx, name, hold).Err()
}
