package capture

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/internal/effect"
)

const (
	redisTable = "Redis"
	redisBatch = 500 // keys in one command, during which the service waits
)

// redisServer keeps a copy of all values, and reads those again that were written.
type redisServer struct {
	client    *goredis.Client
	tracker   *tracker // nil if writes may have been missed
	swaps     string   // the statistics of SWAPDB, which names no keys
	databases map[int]map[string]redisValue
	begun     bool
}

type redisValue struct {
	object  []byte // nil if there is no such key
	expires bool
}

func newRedis(addr string) backend {
	client := goredis.NewClient(&goredis.Options{Addr: addr, Protocol: 2, ContextTimeoutEnabled: true, ReadTimeout: longPatience})
	return &redisServer{client: client, databases: map[int]map[string]redisValue{}}
}

func (s *redisServer) read(ctx context.Context) ([]effect.Change, error) {
	changes, err := s.readWritten(ctx)
	if err != nil {
		s.stopTracking()
		return changes, fmt.Errorf("read Redis: %w", err)
	}
	s.begun = true
	return changes, nil
}

func (s *redisServer) readWritten(ctx context.Context) (changes []effect.Change, err error) {
	w, err := s.written(ctx)
	if err != nil {
		return nil, err
	}
	swapped, err := s.findDatabases(ctx)
	if err != nil {
		return nil, err
	}
	keys := slices.Sorted(maps.Keys(w.keys))
	for _, db := range slices.Sorted(maps.Keys(s.databases)) {
		if w.flushed || swapped {
			if keys, err = s.allKeys(ctx, db); err != nil {
				return changes, err
			}
		}
		for batch := range slices.Chunk(keys, redisBatch) {
			if changes, err = s.compare(ctx, changes, db, batch); err != nil {
				return changes, err
			}
		}
	}
	return changes, nil
}

// written asks the tracker. A lost connection counts as a flush: any key may have changed.
func (s *redisServer) written(ctx context.Context) (w written, err error) {
	if s.tracker != nil {
		if w, err = s.tracker.drain(ctx); err == nil {
			return w, nil
		}
		s.stopTracking()
	}
	s.tracker, err = openTracker(ctx, s.client.Options().Addr)
	return written{flushed: true}, err
}

func (s *redisServer) findDatabases(ctx context.Context) (swapped bool, err error) {
	pipe := s.client.Pipeline()
	space, commands := pipe.Info(ctx, "keyspace"), pipe.Info(ctx, "commandstats")
	if _, err := pipe.Exec(ctx); err != nil {
		return false, err
	}
	for line := range strings.Lines(space.Val()) {
		var db int
		if _, err := fmt.Sscanf(line, "db%d:", &db); err == nil && s.databases[db] == nil {
			s.databases[db] = map[string]redisValue{}
		}
	}
	_, swaps, _ := strings.Cut(commands.Val(), "cmdstat_swapdb:")
	swaps, _, _ = strings.Cut(swaps, ",")
	swapped, s.swaps = swaps != s.swaps, swaps
	return swapped, nil
}

// allKeys are the keys that a database has or had.
func (s *redisServer) allKeys(ctx context.Context, db int) ([]string, error) {
	const scan = `redis.call('SELECT', ARGV[1])
		local page = redis.call('SCAN', ARGV[2], 'COUNT', ARGV[3])
		table.insert(page[2], 1, page[1])
		return page[2]`
	keys := slices.Collect(maps.Keys(s.databases[db]))
	for cursor := ""; cursor != "0"; {
		page, err := s.client.Eval(ctx, scan, nil, db, cmp.Or(cursor, "0"), redisBatch).StringSlice()
		if err != nil {
			return nil, err
		}
		cursor, keys = page[0], append(keys, page[1:]...)
	}
	slices.Sort(keys)
	return slices.Compact(keys), nil
}

// valuesScript returns the type, time to live and value of each key. In a script, the type cannot change meanwhile.
const valuesScript = `redis.call('SELECT', ARGV[1])
local read, out = {string = 'GET', hash = 'HGETALL', set = 'SCARD', list = 'LLEN', stream = 'XLEN', none = 'EXISTS'}, {}
for i, key in ipairs(KEYS) do
	local kind = redis.call('TYPE', key).ok
	out[3*i-2], out[3*i-1] = kind, redis.call('PTTL', key)
	out[3*i] = kind == 'zset' and redis.call('ZRANGE', key, 0, -1, 'WITHSCORES') or redis.call(read[kind] or 'DUMP', key)
end
return out`

func (s *redisServer) compare(ctx context.Context, to []effect.Change, db int, keys []string) ([]effect.Change, error) {
	reply, err := s.client.Eval(ctx, valuesScript, keys, db).Slice()
	if err != nil {
		return to, err
	}
	known := s.databases[db]
	for i, key := range keys {
		kind, life, value := reply[3*i], reply[3*i+1], reply[3*i+2]
		before, now := known[key], redisValue{}
		if kind == "none" {
			delete(known, key)
		} else {
			if now.object, err = json.Marshal(redisColumns(kind, value)); err != nil {
				return to, err
			}
			now.expires = life != int64(-1)
			known[key] = now
		}
		if s.begun && !bytes.Equal(before.object, now.object) {
			to = append(to, effect.Change{
				Store: effect.Redis, Table: redisTable, Row: redisRow(db, key),
				Old: before.object, New: slices.Clone(now.object), Expires: before.expires || now.expires,
			})
		}
	}
	return to, nil
}

// ambiguous matches the keys of database 0 that would look like no key, or like one of another database.
var ambiguous = regexp.MustCompile(`^($|\d+/)`)

func redisRow(db int, key string) string {
	if db == 0 && !ambiguous.MatchString(key) {
		return text(key)
	}
	return strconv.Itoa(db) + "/" + text(key)
}

func redisColumns(kind, value any) map[string]any {
	switch kind {
	case "hash":
		return pairs(value, func(s string) any { return text(s) })
	case "set":
		return map[string]any{"members": value}
	case "list", "stream":
		return map[string]any{"items": value}
	case "zset":
		scores := pairs(value, score)
		return map[string]any{"members": len(scores), "scores": scores}
	}
	return map[string]any{"value": text(fmt.Sprint(value))}
}

// score is the shortest form of a score. Some versions of Redis write 0.1 with 17 digits.
func score(s string) any {
	if f, err := strconv.ParseFloat(s, 64); err == nil {
		s = strconv.FormatFloat(f, 'f', -1, 64)
	}
	return number(s)
}

func pairs(reply any, value func(string) any) map[string]any {
	list, _ := reply.([]any)
	out := make(map[string]any, len(list)/2)
	for pair := range slices.Chunk(list, 2) {
		out[text(fmt.Sprint(pair[0]))] = value(fmt.Sprint(pair[1]))
	}
	return out
}

func (s *redisServer) stopTracking() {
	if s.tracker != nil {
		_ = s.tracker.conn.Close() // it may be closed already
		s.tracker = nil
	}
}

func (s *redisServer) remove(context.Context) error {
	s.stopTracking()
	s.databases = nil
	return nil
}

func (s *redisServer) close(context.Context) error {
	s.stopTracking()
	return s.client.Close()
}
