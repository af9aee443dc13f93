package redis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"
)

// Databases returns the numbers of the databases that hold keys, in rising order.
func Databases(ctx context.Context, server *goredis.Client) (numbers []int, err error) {
	info, err := server.Info(ctx, "keyspace").Result()
	if err != nil {
		return nil, fmt.Errorf("ask Redis for its databases: %w", err)
	}
	for line := range strings.Lines(info) {
		var n int
		if _, err := fmt.Sscanf(line, "db%d:", &n); err == nil {
			numbers = append(numbers, n)
		}
	}
	return numbers, nil
}

// scanned is how many keys are looked at in one step.
const scanned = 1000

// Evict deletes a share of the keys of all databases, as Redis does when its memory is full, and returns their number. With a time, it deletes only keys that would expire
// within it.
func (s *Server) Evict(ctx context.Context, share float64, within time.Duration) (evicted int64, err error) {
	client := goredis.NewClient(&goredis.Options{Addr: s.Addr()})
	defer func() { err = errors.Join(err, client.Close()) }()
	databases, err := Databases(ctx, client)
	if err != nil {
		return 0, err
	}
	seen := 0.0
	choose := func() bool {
		seen++
		return int64(seen*share) > int64((seen-1)*share)
	}
	for _, number := range databases {
		db := goredis.NewClient(&goredis.Options{Addr: s.Addr(), DB: number})
		n, err := evict(ctx, db, within, choose)
		evicted += n
		if err := errors.Join(err, db.Close()); err != nil {
			return evicted, err
		}
	}
	return evicted, nil
}

// evict deletes keys of one database. It asks choose once for each key that may go.
func evict(ctx context.Context, client *goredis.Client, within time.Duration, choose func() bool) (evicted int64, err error) {
	for cursor := uint64(0); ; {
		keys, next, err := client.Scan(ctx, cursor, "", scanned).Result()
		if err != nil {
			return evicted, err
		}
		left := make([]*goredis.DurationCmd, len(keys))
		if _, err := client.Pipelined(ctx, func(p goredis.Pipeliner) error {
			for i, key := range keys {
				left[i] = p.PTTL(ctx, key)
			}
			return nil
		}); err != nil {
			return evicted, err
		}
		var chosen []string
		for i, key := range keys {
			if ttl := left[i].Val(); within > 0 && (ttl < 0 || ttl > within) { // negative: it does not expire
				continue
			}
			if choose() {
				chosen = append(chosen, key)
			}
		}
		if len(chosen) > 0 {
			n, err := client.Unlink(ctx, chosen...).Result()
			if evicted += n; err != nil {
				return evicted, err
			}
		}
		if cursor = next; cursor == 0 {
			return evicted, nil
		}
	}
}
