package redisstore

import (
	"context"
	"regexp"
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
		for _, hash := range slices.DeleteFunc(hashesThatExpire(ctx, db), keep) {
			pattern := patternOf(text)
			if strings.Contains(hash, text) {
				pattern = "*"
			}
			for field := range db.HScanNoValues(ctx, hash, 0, pattern, scanned).Iterator().Vals(ctx) {
				expire(ctx, db, hash, within, field)
			}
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
			add := func(lives time.Duration, field ...string) {
				if lives > step.Brief && lives <= within {
					found = append(found, step.Expiring{
						Key: strings.Join(append([]string{key}, field...), " "), Lives: lives,
						Touches: keyFootprint(key, schedule.Sees|schedule.Locks|schedule.Deletes),
						Drop:    func(ctx context.Context) string { return expire(ctx, db, key, within, field...) },
					})
				}
			}
			add(db.PTTL(ctx, key).Val())
			if words := wordsOf(c); mayExpireFields(c) || free {
				for i, left := range db.HPTTL(ctx, key, words...).Val() { // none for another type, or before Redis 7.4
					add(time.Duration(left)*time.Millisecond, words[i])
				}
			}
		}
	}
	return found, err
}

// mayExpireFields reports whether a command writes to a hash.
func mayExpireFields(c *rediswire.Command) bool {
	return slices.ContainsFunc(commandsOf(c), func(args []string) bool { return strings.EqualFold(args[0][:min(1, len(args[0]))], "H") })
}

// wordsOf lists the arguments of a command once each. They include the fields that it names.
func wordsOf(c *rediswire.Command) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(commandsOf(c)...))))
}

// hashesThatExpire lists all hashes, if any field of the server has a time to live.
func hashesThatExpire(ctx context.Context, db *goredis.Client) []string {
	if !hasExpiringFields.MatchString(db.Info(ctx, "keyspace").Val()) {
		return nil
	}
	return slices.Sorted(db.ScanType(ctx, 0, "*", scanned, "hash").Iterator().Vals(ctx))
}

var hasExpiringFields = regexp.MustCompile(`(subexpiry|keys_with_volatile_items)=[1-9]`) // the second is Valkey's

// expireScript deletes a key or a field of it, unless that has been replaced by one that lives longer.
const expireScript = `
local left = ARGV[2] and redis.call('HPTTL', KEYS[1], 'FIELDS', 1, ARGV[2])[1] or redis.call('PTTL', KEYS[1])
if left < 0 or left > tonumber(ARGV[1]) then return 0 end
return ARGV[2] and redis.call('HDEL', KEYS[1], ARGV[2]) or redis.call('DEL', KEYS[1])`

// expire ends the time to live of a key, or of one field of it, and says what became of it.
func expire(ctx context.Context, db *goredis.Client, key string, within time.Duration, field ...string) string {
	args := []any{within.Milliseconds()}
	for _, name := range field {
		args = append(args, name)
	}
	deleted, err := db.Eval(ctx, expireScript, []string{key}, args...).Int()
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
	found := db.Scan(ctx, 0, patternOf(text), scanned).Iterator()
	return slices.Sorted(found.Vals(ctx))
}

func patternOf(text string) string { return "*" + globs.Replace(text) + "*" }

// scanned is how many keys Redis looks at in one command.
const scanned = 1000

var globs = strings.NewReplacer(`*`, `\*`, `?`, `\?`, `[`, `\[`, `\`, `\\`)
