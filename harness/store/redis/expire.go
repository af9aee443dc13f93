package redisstore

import (
	"context"
	"slices"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/step"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// ExpireLocks implements store.Expirer.
func (s *Store) ExpireLocks(ctx context.Context, text string, within time.Duration, keep func(string) bool) {
	databases, _ := s.all(ctx) // a server that is down has no locks
	for _, db := range databases {
		for _, lock := range slices.DeleteFunc(keysWith(ctx, db, text), keep) {
			expire(ctx, db, lock, within)
		}
	}
}

// expiring is step.Outcome.Expiring for a command, and the keys that it declares and writes.
func (s *Store) expiring(ctx context.Context, c *rediswire.Command, written []string, within time.Duration, operation string) (found []step.Expiring, err error) {
	arguments, free := s.freeArguments(c)
	if len(written) == 0 && !free {
		return nil, nil
	}
	databases, err := s.all(ctx)
	for _, db := range databases {
		keys := slices.Concat(written, arguments)
		if free && operation != "" { // the script may have put the name together
			keys = append(keys, keysWith(ctx, db, operation)...)
		}
		for _, key := range keys {
			if lives := timeToLive(ctx, db, key, within); lives > 0 {
				found = append(found, step.Expiring{
					Key: key, Lives: lives, Touches: keyFootprint(key, schedule.Sees|schedule.Locks|schedule.Deletes),
					Drop: func(ctx context.Context) string { return expire(ctx, db, key, within) },
				})
			}
		}
	}
	return found, err
}

// timeToLive returns how long a key has left; 0 if it does not expire soon enough to count.
func timeToLive(ctx context.Context, db *goredis.Client, key string, within time.Duration) time.Duration {
	left, err := db.PTTL(ctx, key).Result()
	if err != nil || left <= step.Brief || left > within {
		return 0
	}
	return left
}

// expireScript deletes a key, unless it has been replaced by one that lives longer.
const expireScript = `
local left = redis.call('PTTL', KEYS[1])
if left < 0 or left > tonumber(ARGV[1]) then return 0 end
return redis.call('DEL', KEYS[1])`

// expire ends the time to live of a key, and says what became of it.
func expire(ctx context.Context, db *goredis.Client, key string, within time.Duration) string {
	deleted, err := db.Eval(ctx, expireScript, []string{key}, within.Milliseconds()).Int()
	switch {
	case err != nil:
		return err.Error()
	case deleted == 0:
		return "the key is not there any more"
	}
	return "the key is gone"
}

// keysWith lists the keys that contain a text, sorted.
func keysWith(ctx context.Context, db *goredis.Client, text string) []string {
	found := db.Scan(ctx, 0, "*"+globs.Replace(text)+"*", scanned).Iterator()
	return slices.Sorted(found.Vals(ctx))
}

// scanned is how many keys Redis looks at in one command.
const scanned = 1000

var globs = strings.NewReplacer(`*`, `\*`, `?`, `\?`, `[`, `\[`, `\`, `\\`)
