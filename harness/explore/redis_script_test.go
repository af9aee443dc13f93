package explore

import (
	"crypto/sha1"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/redis"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// redisStage returns a stage with only a Redis server, and a client of its database 1.
func redisStage(t *testing.T) (*Stage, *goredis.Client) {
	t.Helper()
	server, err := redis.New(t.Context(), filepath.Join(t.TempDir(), "log"))
	if err == nil {
		err = server.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Kill() })
	store, err := openRedis(t.Context(), server.Addr(), 2*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	db := goredis.NewClient(&goredis.Options{Addr: server.Addr(), DB: 1})
	t.Cleanup(func() { _, _ = store.close(), db.Close() })
	return &Stage{redis: store}, db
}

func TestARedisScriptMayUseAnyKeyUnlessItsTextShowsOtherwise(t *testing.T) {
	stage, _ := redisStage(t)
	check := func(name, script string, free bool) {
		t.Helper()
		c, counts := stage.redis.read(t.Context(), []string{name, script, "1", "lock", "owner"})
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
	stage, db := redisStage(t)
	const script = `return redis.call('set', 'lock:' .. ARGV[1], 1, 'EX', 3600)`
	if err := db.Eval(t.Context(), script, nil, "key-1").Err(); err != nil {
		t.Fatal(err)
	}
	r := &scheduleRun{stage: stage, c: Case{Key: "key-1"}, scenario: Scenario{Actors: []Actor{Time()}}, actors: []*actorState{{}}}
	r.mayExpireInRedis(&rediswire.Command{Args: []string{"EVAL", script, "0", "key-1"}}, nil)
	if len(r.expiring) != 1 {
		t.Fatalf("these keys may expire: %+v", r.expiring)
	}
	if said := r.expiring[0].drop(t.Context()); db.Exists(t.Context(), "lock:key-1").Val() != 0 {
		t.Errorf("the lock is still there: %s", said)
	}
}

func TestEveryRedisDatabaseIsPutBack(t *testing.T) {
	stage, db := redisStage(t)
	ctx := t.Context()
	db.Set(ctx, "stock", 5, 0)
	restore, err := stage.KeepRedis(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(db.Move(ctx, "stock", 0).Err(), restore(ctx)); err != nil {
		t.Fatal(err)
	}
	if stock, left := db.Get(ctx, "stock").Val(), stage.redis.client.DBSize(ctx).Val(); stock != "5" || left != 0 {
		t.Errorf("the stock is %q, and %d keys are left in database 0", stock, left)
	}
}

func TestARedisCommandThatWaitsIsNoStep(t *testing.T) {
	stage, _ := redisStage(t)
	if _, counts := stage.redis.read(t.Context(), []string{"BLPOP", "jobs", "0"}); counts {
		t.Error("BLPOP would be held")
	}
}
