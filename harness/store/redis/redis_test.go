//go:build live

package redisstore

import (
	"crypto/sha1"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/store"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

func TestARedisScriptMayUseAnyKeyUnlessItsTextShowsOtherwise(t *testing.T) {
	s, _ := started(t)
	check := func(name, script string, free bool) {
		t.Helper()
		c, counts := s.read(t.Context(), []string{name, script, "1", "lock", "owner"})
		if !counts || c.free != free || !slices.Equal(c.keys, []string{"lock"}) {
			t.Errorf("%s %s: %+v; want free: %v", name, script, c, free)
		}
	}
	for script, free := range map[string]bool{
		`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end`: false,
		`return redis.pcall('SET', KEYS[1], ARGV[1], 'NX')`:                                   false,
		`return redis.call('incr', KEYS[1] .. ':count')`:                                      true,
		`local k = ARGV[1] return redis.call('incr', k)`:                                      true,
		`local run = redis.call return run('incr', 'total')`:                                  true,
		`return redis.call('rename', KEYS[1], 'done')`:                                        true,
		`return redis.call('keys', KEYS[1])`:                                                  true,
		`KEYS[1] = 'total' return redis.call('incr', KEYS[1])`:                                true,
	} {
		sum := fmt.Sprintf("%x", sha1.Sum([]byte(script)))
		check("EVALSHA", sum, true) // its text is not known yet
		check("EVAL", script, free)
		check("EVALSHA", sum, free)
	}
}

func TestAnUndeclaredRedisLockInAnotherDatabaseMayExpire(t *testing.T) {
	s, db := started(t)
	const script = `return redis.call('set', 'lock:' .. ARGV[1], 1, 'EX', 3600)`
	if err := db.Eval(t.Context(), script, nil, "key-1").Err(); err != nil {
		t.Fatal(err)
	}
	expiring, err := s.expiring(t.Context(), &rediswire.Command{Args: []string{"EVAL", script, "0", "key-1"}}, nil, 2*time.Hour, "key-1")
	if err != nil || len(expiring) != 1 {
		t.Fatalf("these keys may expire: %+v, %v", expiring, err)
	}
	if said := expiring[0].Drop(t.Context()); db.Exists(t.Context(), "lock:key-1").Val() != 0 {
		t.Errorf("the lock is still there: %s", said)
	}
}

func TestEveryRedisDatabaseIsPutBack(t *testing.T) {
	s, db := started(t)
	ctx := t.Context()
	db.Set(ctx, "stock", 5, 0)
	saved, err := s.Checkpoint(ctx)
	if err != nil {
		t.Fatal(err)
	}
	moved := db.Move(ctx, "stock", 0).Err()
	_, err = saved.Rewind(ctx)
	if err := errors.Join(moved, err, saved.Close(ctx)); err != nil {
		t.Fatal(err)
	}
	if stock, left := db.Get(ctx, "stock").Val(), s.client.DBSize(ctx).Val(); stock != "5" || left != 0 {
		t.Errorf("the stock is %q, and %d keys are left in database 0", stock, left)
	}
}

func TestARedisCommandThatWaitsIsNoStep(t *testing.T) {
	s, _ := started(t)
	if _, counts := s.read(t.Context(), []string{"BLPOP", "jobs", "0"}); counts {
		t.Error("BLPOP would be held")
	}
}

// started returns a store, and a client of its database 1.
func started(t *testing.T) (*Store, *goredis.Client) {
	t.Helper()
	s, err := start(t.Context(), store.Spec{Name: "redis", Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	db := goredis.NewClient(&goredis.Options{Addr: s.(*Store).Addr(), DB: 1})
	t.Cleanup(func() { _, _ = s.Close(t.Context()), db.Close() })
	return s.(*Store), db
}
