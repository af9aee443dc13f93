package evidence

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	goredis "github.com/redis/go-redis/v9"
)

const (
	// RedisTable stands for Redis where others name a table.
	RedisTable = "Redis"

	// Members and Items end the names of the sizes of sets and lists.
	Members, Items = " members", " items"

	mostKeys  = 20_000 // with more keys, nothing is compared
	scanCount = 1000
)

// generated are the parts of a key's name that stand for one user, order or request.
var generated = regexp.MustCompile(`[0-9a-fA-F][0-9a-fA-F-]{7,}|[0-9]+`)

// RedisNumbers reads the numbers in Redis that do not expire, such as balances: by the key, and by the field where the key is a hash. It returns none if there are too
// many keys.
func RedisNumbers(ctx context.Context, addr string) (numbers map[string]float64, err error) {
	numbers = map[string]float64{}
	add := func(name, value string) {
		if n, err := strconv.ParseFloat(value, 64); err == nil {
			numbers[name] = n
		}
	}
	server := goredis.NewClient(&goredis.Options{Addr: addr})
	defer server.Close()
	space, err := server.InfoMap(ctx, "keyspace").Result()
	if err != nil {
		return nil, fmt.Errorf("read the numbers in Redis: %w", err)
	}
	for name := range space["Keyspace"] {
		n, err := strconv.Atoi(strings.TrimPrefix(name, "db"))
		if err != nil {
			continue
		}
		db := goredis.NewClient(&goredis.Options{Addr: addr, DB: n})
		defer db.Close()
		if count, err := db.DBSize(ctx).Result(); err != nil || count > mostKeys {
			return nil, err
		}
		keys, cursor := []string(nil), uint64(0)
		for begun := false; cursor != 0 || !begun; begun = true {
			if keys, cursor, err = db.Scan(ctx, cursor, "*", scanCount).Result(); err != nil {
				return nil, fmt.Errorf("read the numbers in Redis: %w", err)
			}
			lives, values := make([]*goredis.DurationCmd, len(keys)), make([]*goredis.StringCmd, len(keys))
			_, _ = db.Pipelined(ctx, func(p goredis.Pipeliner) error { // a key may be of another type, or gone
				for i, key := range keys {
					lives[i], values[i] = p.TTL(ctx, key), p.Get(ctx, key)
				}
				return nil
			})
			for i, key := range keys {
				if lives[i].Err() != nil || lives[i].Val() >= 0 {
					continue
				}
				if values[i].Err() == nil {
					add(key, values[i].Val())
					continue
				}
				if fields, err := db.HGetAll(ctx, key).Result(); err == nil {
					for field, value := range fields {
						add(key+" "+field, value)
					}
				} else if n, err := db.SCard(ctx, key).Result(); err == nil {
					numbers[key+Members] = float64(n)
				} else if n, err := db.LLen(ctx, key).Result(); err == nil {
					numbers[key+Items] = float64(n)
				}
			}
		}
	}
	return numbers, nil
}

// RedisPattern is the name of a number without what stands for one user, order or request.
func RedisPattern(name string) string { return generated.ReplaceAllString(name, "*") }

// addRedis adds the numbers in Redis to the totals. Keys whose names differ only in a number or an id are the rows of one table.
func (t Totals) addRedis(ctx context.Context, addr string) error {
	numbers, err := RedisNumbers(ctx, addr)
	for name, n := range numbers {
		table := RedisTable + "." + RedisPattern(name)
		t[Sum{Table: table}]++
		t[Sum{Table: table, Column: "value"}] += n
	}
	return err
}
