package redisstore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/store"
)

// An older server refuses what DUMP returns. It gets the commands that build each key.

// commandsFor returns none for a key that has gone.
func commandsFor(ctx context.Context, db *goredis.Client, key string) ([][]any, error) {
	kind, err := db.Type(ctx, key).Result()
	if err != nil || kind == "none" {
		return nil, err
	}
	var write string
	var values []any
	switch kind {
	case "string":
		value, err := db.Get(ctx, key).Result()
		if errors.Is(err, goredis.Nil) {
			return nil, nil
		}
		return [][]any{{"SET", key, value}}, err
	case "stream":
		return commandsForStream(ctx, db, key)
	case "list":
		write = "RPUSH"
		values, err = db.Do(ctx, "LRANGE", key, 0, -1).Slice()
	case "set":
		write = "SADD"
		values, err = db.Do(ctx, "SMEMBERS", key).Slice()
	case "zset":
		write = "ZADD"
		values, err = db.Do(ctx, "ZRANGE", key, 0, -1, "WITHSCORES").Slice()
		slices.Reverse(values) // ZADD takes each score before its member
	case "hash":
		write = "HSET"
		values, err = db.Do(ctx, "HGETALL", key).Slice()
		if hasExpiringField(ctx, db, key, values) {
			return nil, store.TooNew("fields of a hash expire, and the test's Redis is too old for that", newerServer)
		}
	default:
		return nil, store.TooNew(fmt.Sprintf("a key has the type %s, which the test's Redis lacks", kind), newerServer)
	}
	var all [][]any
	for some := range slices.Chunk(values, 2*exportedAtOnce) {
		all = append(all, append([]any{write, key}, some...))
	}
	return all, err
}

func hasExpiringField(ctx context.Context, db *goredis.Client, key string, pairs []any) bool {
	var fields []string
	for pair := range slices.Chunk(pairs, 2) {
		fields = append(fields, fmt.Sprint(pair[0]))
	}
	left := db.HPTTL(ctx, key, fields...).Val() // none from a server without that command
	return slices.ContainsFunc(left, func(ms int64) bool { return ms >= 0 })
}

// listOf and fieldsOf read the parts of an answer. They are empty for a part of another form.
func listOf(part any) []any {
	list, _ := part.([]any)
	return list
}

func fieldsOf(part any) map[string]any {
	fields, list := map[string]any{}, listOf(part)
	for i := 0; i+1 < len(list); i += 2 {
		fields[fmt.Sprint(list[i])] = list[i+1]
	}
	return fields
}

// commandsForStream keeps its last id, its groups, and what their consumers have not acknowledged.
func commandsForStream(ctx context.Context, db *goredis.Client, key string) ([][]any, error) {
	answer, err := db.Do(ctx, "XINFO", "STREAM", key, "FULL", "COUNT", 0).Result()
	stream := fieldsOf(answer)
	all := [][]any{{"XGROUP", "CREATE", key, "new", 0, "MKSTREAM"}, {"XGROUP", "DESTROY", key, "new"}} // it may be empty
	for _, entry := range listOf(stream["entries"]) {
		if parts := listOf(entry); len(parts) == 2 {
			all = append(all, append([]any{"XADD", key, parts[0]}, listOf(parts[1])...))
		}
	}
	all = append(all, []any{"XSETID", key, stream["last-generated-id"]})
	for _, part := range listOf(stream["groups"]) {
		group := fieldsOf(part)
		all = append(all, []any{"XGROUP", "CREATE", key, group["name"], group["last-delivered-id"]})
		for _, consumer := range listOf(group["consumers"]) {
			all = append(all, []any{"XGROUP", "CREATECONSUMER", key, group["name"], fieldsOf(consumer)["name"]})
		}
		for _, pending := range listOf(group["pending"]) {
			if p := listOf(pending); len(p) >= 4 { // the id, the consumer, the time and the number of its deliveries
				all = append(all, []any{"XCLAIM", key, group["name"], p[1], 0, p[0], "TIME", p[2], "RETRYCOUNT", p[3], "FORCE", "JUSTID"})
			}
		}
	}
	return all, err
}
